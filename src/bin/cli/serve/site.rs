//! The files of the site, with the types, compression, caching and policy that docs/hosting.md asks of any server.

use std::path::{Path, PathBuf};
use std::{fs, io};

use axum::Router;
use axum::extract::Request;
use axum::http::{HeaderValue, header};
use axum::middleware::{self, Next};
use axum::response::Response;
use tower_http::services::ServeDir;
use tower_http::services::fs::{Backend, DefaultServeDirFallback};

use super::archive::Archive;
use super::policy::POLICY;
use crate::hashed::is_hashed;

/// The site inside this program: the archive that `make release` wrote before it compiled this.
#[cfg(feature = "bundled")]
const INSIDE: &[u8] = include_bytes!(env!(
    "RINGSIDE_SITE",
    "the feature `bundled` is for `make release`, which builds the site"
));
#[cfg(not(feature = "bundled"))]
const INSIDE: &[u8] = &[];

/// Why there is no site to serve.
#[derive(Debug, thiserror::Error)]
pub(crate) enum SiteError {
    #[error(
        "this program was built without the site: add --site with a folder that `make page` wrote, or with \
         ringside-site.tar.gz from `make release`"
    )]
    NotInside,
    #[error("--site {}: {source}", path.display())]
    Unreadable { path: PathBuf, source: io::Error },
    #[error("--site {}: there is no index.html in it; `make page` builds the site in dist/", .0.display())]
    NoPage(PathBuf),
}

/// Serves a folder or an archive; without one, the site inside this program.
pub(super) fn router(site: Option<&Path>) -> Result<Router, SiteError> {
    let Some(path) = site else {
        let inside = Some(INSIDE).filter(|archive| !archive.is_empty()).ok_or(SiteError::NotInside)?;
        return in_memory(inside, Path::new("the site inside this program"));
    };
    let unreadable = |source| SiteError::Unreadable { path: path.to_owned(), source };
    if !fs::metadata(path).map_err(unreadable)?.is_dir() {
        return in_memory(&fs::read(path).map_err(unreadable)?, path);
    }
    match path.join("index.html").is_file() {
        true => Ok(with_headers(ServeDir::new(path))),
        false => Err(SiteError::NoPage(path.to_owned())),
    }
}

fn in_memory(archive: &[u8], path: &Path) -> Result<Router, SiteError> {
    let unreadable = |source| SiteError::Unreadable { path: path.to_owned(), source };
    let archive = Archive::read(archive).map_err(unreadable)?;
    match archive.has("/index.html") {
        true => Ok(with_headers(ServeDir::with_backend("/", archive))),
        false => Err(SiteError::NoPage(path.to_owned())),
    }
}

fn with_headers<B: Backend>(files: ServeDir<DefaultServeDirFallback, B>) -> Router {
    Router::new()
        .fallback_service(files.precompressed_br().precompressed_gzip())
        .layer(middleware::from_fn(cache_by_name))
        .layer(middleware::map_response(under_policy))
}

/// Sent with every response, as a worker uses the policy of its own script. Pages of others may load a figure.
async fn under_policy(mut response: Response) -> Response {
    let headers = response.headers_mut();
    headers.insert(header::CONTENT_SECURITY_POLICY, HeaderValue::from_static(POLICY));
    headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
    response
}

/// The content of a hashed name never changes, so browsers may keep it. They check all other files again.
async fn cache_by_name(request: Request, next: Next) -> Response {
    let kept = is_hashed(request.uri().path());
    let mut response = next.run(request).await;
    let control = if kept && !response.status().is_client_error() {
        "public, max-age=31536000, immutable"
    } else {
        "no-cache"
    };
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static(control));
    response
}
