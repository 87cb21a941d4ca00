//! Serves the site's files with the content types, compression, caching and Content Security Policy that
//! docs/hosting.md requires of any server.

use std::path::{Path, PathBuf};
use std::{fs, io};

use axum::Router;
use axum::extract::Request;
use axum::http::{HeaderValue, header};
use axum::middleware::{self, Next};
use axum::response::Response;
use tower_http::services::ServeDir;
use tower_http::services::fs::{Backend, DefaultServeDirFallback};

use super::archive::SiteArchive;
use super::policy::CSP;
use crate::hashed::is_hashed;

/// Why there is no site to serve.
#[derive(Debug, thiserror::Error)]
pub(crate) enum SiteError {
    #[error(
        "this binary was built without the site. In a clone of Ringside, `make serve` builds and serves the site, \
         and `make live` in a second terminal shows your Loki there. You can also reinstall the binary with \
         `--features bundled`, or add --site with ringside-site.tar.gz from a release"
    )]
    NotBundled,
    #[error("--site {}: {source}", path.display())]
    Unreadable { path: PathBuf, source: io::Error },
    #[error("--site {}: there is no index.html in it; `make page` builds the site in dist/", .0.display())]
    NoIndex(PathBuf),
}

/// Builds a router that serves the folder or archive at `site`, or the bundled site if `site` is `None`.
pub(super) fn router(site: Option<&Path>, bundled: &'static [u8]) -> Result<Router, SiteError> {
    let Some(path) = site else {
        let bundled = Some(bundled).filter(|archive| !archive.is_empty()).ok_or(SiteError::NotBundled)?;
        return archive_router(bundled, Path::new("the site inside this binary"));
    };
    let unreadable = |source| SiteError::Unreadable { path: path.to_owned(), source };
    if !fs::metadata(path).map_err(unreadable)?.is_dir() {
        return archive_router(&fs::read(path).map_err(unreadable)?, path);
    }
    if path.join("index.html").is_file() {
        Ok(file_router(ServeDir::new(path)))
    } else {
        Err(SiteError::NoIndex(path.to_owned()))
    }
}

fn archive_router(archive: &[u8], path: &Path) -> Result<Router, SiteError> {
    let unreadable = |source| SiteError::Unreadable { path: path.to_owned(), source };
    let archive = SiteArchive::read(archive).map_err(unreadable)?;
    if archive.contains("/index.html") {
        Ok(file_router(ServeDir::with_backend("/", archive)))
    } else {
        Err(SiteError::NoIndex(path.to_owned()))
    }
}

fn file_router<B: Backend>(files: ServeDir<DefaultServeDirFallback, B>) -> Router {
    Router::new()
        .fallback_service(files.precompressed_br().precompressed_gzip())
        .layer(middleware::from_fn(add_cache_control))
        .layer(middleware::map_response(add_policy_headers))
}

/// Adds the Content Security Policy and the CORS header. Every response needs the policy, because a web
/// worker uses the policy that came with its own script. CORS allows all origins, so that other sites can
/// embed a figure.
async fn add_policy_headers(mut response: Response) -> Response {
    let headers = response.headers_mut();
    headers.insert(header::CONTENT_SECURITY_POLICY, HeaderValue::from_static(CSP));
    headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
    response
}

/// Sets `Cache-Control`. A file with a hashed name never changes, so browsers may cache it forever; they must
/// revalidate all other files.
async fn add_cache_control(request: Request, next: Next) -> Response {
    let is_immutable = is_hashed(request.uri().path());
    let mut response = next.run(request).await;
    let cache_control = if is_immutable && !response.status().is_client_error() {
        "public, max-age=31536000, immutable"
    } else {
        "no-cache"
    };
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static(cache_control));
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_binary_without_the_site_names_the_make_targets_that_serve_it() {
        let message = router(None, &[]).unwrap_err().to_string();
        assert!(message.contains("`make serve`") && message.contains("`make live`"), "{message}");
    }
}
