//! The page: puts the application into the document. In a worker the same program reads logs.

fn main() {
    // start.js listens, and tells the reader.
    ringside::web::stopped::install_panic_hook("application-stopped");
    ringside::web::start();
}
