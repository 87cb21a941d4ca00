//! Trusts the certificates of `--cacert` as curl does, and says why a handshake failed.

use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{WebPkiServerVerifier, verify_server_name};
use rustls::crypto::CryptoProvider;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{
    AlertDescription, CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore,
    SignatureScheme,
};

use super::Failure;

#[expect(deprecated, reason = "ring has no post-quantum key exchange; Cargo.toml says why it is used anyway")]
pub(super) fn provider() -> CryptoProvider {
    rustls::crypto::ring::default_provider()
}

/// A configuration that trusts only the certificates in `pem`. `None` if it has none.
pub(super) fn trusting(pem: &[u8]) -> Option<ClientConfig> {
    let certificates: Vec<_> = CertificateDer::pem_slice_iter(pem).collect::<Result<_, _>>().ok()?;
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(certificates.iter().cloned());
    let provider = Arc::new(provider());
    let inner =
        WebPkiServerVerifier::builder_with_provider(Arc::new(roots), Arc::clone(&provider)).build().ok()?;
    let verifier = Arc::new(SelfSignedVerifier { inner, certificates });
    let builder = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions().ok()?;
    Some(builder.dangerous().with_custom_certificate_verifier(verifier).with_no_client_auth())
}

pub(super) fn classify(error: &Error) -> Failure {
    use CertificateError::{Expired, ExpiredContext, Other, UnknownIssuer};

    match error {
        Error::InvalidCertificate(UnknownIssuer | Other(_)) => {
            Failure::Untrusted("self-signed, or from an unknown authority".into())
        }
        Error::InvalidCertificate(Expired | ExpiredContext { .. }) => Failure::Untrusted("expired".into()),
        Error::InvalidCertificate(reason) => Failure::Untrusted(reason.to_string()),
        Error::AlertReceived(AlertDescription::CertificateRequired | AlertDescription::BadCertificate) => {
            Failure::NeedsClientCertificate
        }
        Error::InvalidMessage(_) => Failure::Tls("the port doesn’t speak TLS; try http://".into()),
        _ => Failure::Tls(error.to_string()),
    }
}

/// Also accepts a server whose certificate is itself a trusted one. `openssl req -x509` marks such a
/// certificate as an authority, and rustls refuses authorities as server certificates.
#[derive(Debug)]
struct SelfSignedVerifier {
    inner: Arc<WebPkiServerVerifier>,
    certificates: Vec<CertificateDer<'static>>,
}

impl ServerCertVerifier for SelfSignedVerifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let is_trusted = || self.certificates.iter().any(|trusted| trusted.as_ref() == certificate.as_ref());
        match self.inner.verify_server_cert(certificate, intermediates, name, ocsp_response, now) {
            // An expired certificate gives another error.
            Err(Error::InvalidCertificate(CertificateError::Other(_))) if is_trusted() => {
                verify_server_name(&ParsedCertificate::try_from(certificate)?, name)?;
                Ok(ServerCertVerified::assertion())
            }
            result => result,
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.inner.verify_tls12_signature(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.inner.verify_tls13_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.inner.supported_verify_schemes()
    }
}
