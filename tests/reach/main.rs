//! Tests how the web UI and the CLI reach a real cluster, against real servers: the CLI's own server, and third-party
//! proxies that are configured with Ringside's snippets.

#![allow(clippy::unwrap_used, reason = "a test that cannot run its servers has failed")]

mod addresses;
mod caddy;
mod configs;
mod examples;
mod gateway;
mod kubernetes;
mod nginx;
mod proxy;
mod read_only;
mod relay;
mod serve;
mod server;
mod traefik;
mod upstream;

/// The origin of the web UI in all tests.
const WEB_UI_ORIGIN: &str = "https://docs.example";

/// Host names that a hostile site could point at this machine (DNS rebinding).
const FOREIGN_HOSTS: [&str; 5] =
    ["evil.example", "127.0.0.1.evil.example", "localhost.evil.example", "evil.example:3101", "docs.example"];

/// Request targets that only match a ring endpoint after normalizing or decoding, and queries with side
/// effects.
const HOSTILE_TARGETS: [&str; 14] = [
    "/config%2f..%2fring",
    "/config/../ring",
    "/ring/../config",
    "/ring%2f..%2fconfig",
    "/ingester/shutdown/..%2f..%2fring",
    "//ring",
    "/./ring",
    "/%2e/ring",
    "/%72ing",
    "/RING",
    "/ring?forget=ingester-0",
    "/memberlist?deleteMessages=true",
    "/memberlist?format=json&delete%4Dessages=true",
    "/memberlist?format=json;deleteMessages=true",
];
