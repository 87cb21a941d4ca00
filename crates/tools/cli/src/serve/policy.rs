//! The Content Security Policy of the web UI.

/// Scripts and styles must be the site's own files, and the web UI may connect to any Loki address that the
/// user enters. Framing is allowed, because a shared simulation can be embedded in another site.
pub(crate) const CSP: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; img-src 'self'; \
     connect-src *; worker-src 'self'; frame-src 'self'; base-uri 'none'; form-action 'none'";
