//! Runs a third-party proxy in its own directory, on a free port and without privileges, until it is dropped.

use std::fmt::Write as _;
use std::net::{TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::Duration;

use ringside_cluster::access::cors::LISTEN_ADDRESS;

/// Directories where packages install servers, which may not be in `PATH`.
const SERVER_DIRS: [&str; 4] = ["/usr/sbin", "/usr/local/sbin", "/usr/local/bin", "/opt/homebrew/bin"];

pub(crate) struct Proxy {
    process: Child,
    /// `127.0.0.1:PORT`.
    pub(crate) address: String,
}

impl Proxy {
    /// Starts `program`, which `make` installs. `configure` completes the command line, given the directory
    /// and the port.
    pub(crate) fn start(
        program: &str,
        test_name: &str,
        configure: impl Fn(&mut Command, &Path, u16),
    ) -> Self {
        let path = std::env::var_os("PATH").unwrap_or_default();
        let folders = std::env::split_paths(&path).chain(SERVER_DIRS.iter().map(PathBuf::from));
        let binary = folders.map(|folder| folder.join(program)).find(|binary| binary.is_file());
        let binary = binary
            .unwrap_or_else(|| panic!("{program} is missing: `make {program}` installs it, or says how"));
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{program}-{test_name}"));
        std::fs::create_dir_all(&folder).unwrap();
        // Retry, because another process may take the port before the proxy binds it.
        let started = (0..5).find_map(|_| {
            let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
            let mut command = Command::new(&binary);
            configure(&mut command, &folder, port);
            let mut process = command.stdin(Stdio::null()).spawn().unwrap();
            let address = format!("127.0.0.1:{port}");
            while process.try_wait().unwrap().is_none() {
                if TcpStream::connect(&address).is_ok() {
                    return Some(Self { process, address });
                }
                thread::sleep(Duration::from_millis(10));
            }
            None
        });
        started.unwrap_or_else(|| panic!("{program} does not start: see above, and {}", folder.display()))
    }
}

impl Proxy {
    /// Starts nginx with `http_config` inside its `http { }` block. `LISTEN_ADDRESS` in that text is replaced
    /// by the real address.
    pub(crate) fn start_nginx(test_name: &str, http_config: &str) -> Self {
        Self::start("nginx", test_name, |command, folder, port| {
            let path = |name: &str| format!("\"{}/{name}\"", folder.display());
            let mut text = format!("daemon off;\nmaster_process off;\npid {};\n", path("pid"));
            let _ = write!(text, "error_log {};\nevents {{}}\nhttp {{\naccess_log off;\n", path("error.log"));
            for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"] {
                let _ = writeln!(text, "{kind}_temp_path {};", path(kind));
            }
            let _ =
                write!(text, "{}\n}}\n", http_config.replace(LISTEN_ADDRESS, &format!("127.0.0.1:{port}")));
            std::fs::write(folder.join("nginx.conf"), text).unwrap();
            let error_log = folder.join("error.log");
            command.arg("-p").arg(folder).arg("-c").arg(folder.join("nginx.conf")).arg("-e").arg(error_log);
        })
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
