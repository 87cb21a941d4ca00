//! A MinIO beside Loki: whether Loki uses it, and whether its data is kept.

use std::net::Ipv4Addr;

use ringside_cluster::facts::{Fact, Minio, Reason};

use crate::mounts::Mounts;

/// Bitnami's image needs no command.
const BITNAMI_FOLDER: &str = "/bitnami/minio/data";
const MAX_FOLDERS: usize = 16;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct MinioServer {
    /// The names under which Loki can reach it.
    hosts: Vec<String>,
    data: Fact<Minio>,
}

impl MinioServer {
    pub(crate) fn new(hosts: Vec<String>, command: &[&str], mounts: &Mounts) -> Self {
        let folders = data_folders(command);
        let is_lost = |folder: &String| mounts.lifetime_of(folder).known().is_some() && !mounts.keeps(folder);
        let is_kept = match &folders[..] {
            [] => mounts.keeps(BITNAMI_FOLDER),
            folders => folders.iter().all(|folder| mounts.keeps(folder)),
        };
        let mut places = mounts.list.iter().map(|mount| mount.path.clone()).chain(["/".to_owned()]);

        let data = if is_kept {
            Fact::Stated(Minio::OnClaims, None)
        } else if folders.iter().any(is_lost) || places.all(|place| is_lost(&place)) {
            Fact::Stated(Minio::Ephemeral, None)
        } else {
            Fact::Unknown(
                Reason::Key("MinIO’s data folder".to_owned()),
                vec![Minio::OnClaims, Minio::Ephemeral],
            )
        };
        Self { hosts, data }
    }

    fn is_at(&self, host: &str) -> bool {
        let name = if host.contains(".amazonaws.") { None } else { host.split('.').next() };
        self.hosts.iter().any(|own| own == host || Some(&**own) == name)
    }
}

/// The arguments of `minio server`.
fn data_folders(command: &[&str]) -> Vec<String> {
    const SWITCHES: [&str; 4] = ["--anonymous", "--compat", "--json", "--quiet"];

    let words =
        command.iter().flat_map(|part| part.split_whitespace()).map(|word| word.trim_matches(['"', '\'']));
    let mut words =
        words.skip_while(|word| *word != "server").skip(1).filter(|word| !matches!(*word, "" | "\\"));
    let mut folders = Vec::new();
    while let Some(word) = words.next()
        && !word.contains(['&', '|', '>'])
        && folders.len() < MAX_FOLDERS
    {
        if !word.starts_with('-') {
            let in_url = word.split_once("://").and_then(|(_, rest)| rest.get(rest.find('/')?..));
            folders.extend(ends_of_range(in_url.unwrap_or(word).trim_end_matches(';')));
        } else if !word.contains('=') && !SWITCHES.contains(&word) {
            words.next();
        }
        if word.ends_with(';') {
            break;
        }
    }
    folders
}

/// `/data{1...4}` gives `/data1` and `/data4`.
fn ends_of_range(folder: &str) -> Vec<String> {
    if let Some((start, rest)) = folder.split_once('{')
        && let Some((range, end)) = rest.split_once('}')
        && let Some((first, last)) = range.split_once("...")
    {
        return vec![[start, first, end].concat(), [start, last, end].concat()];
    }
    vec![folder.to_owned()]
}

/// Takes the hosts of Loki's S3 endpoints.
pub(crate) fn find_used(servers: &[MinioServer], hosts: Result<Vec<String>, Reason>) -> Fact<Minio> {
    let risk = |server: &&MinioServer| server.data.candidates().iter().max().copied();
    let named = servers.iter().filter(|server| hosts.iter().flatten().any(|host| server.is_at(host)));
    if let Some(server) = named.max_by_key(risk) {
        return server.data.clone();
    }

    // A proxy or a published port may lead to it.
    let may_be_nearby = |host: &String| {
        !host.contains('.')
            || host.contains("minio")
            || host.ends_with(".internal")
            || host.parse::<Ipv4Addr>().is_ok()
    };
    let reason = match hosts {
        Err(reason) => reason,
        Ok(hosts) if hosts.iter().any(may_be_nearby) => Reason::Key("the object store’s address".to_owned()),
        Ok(_) => return Fact::Default(Minio::Off),
    };
    match servers.iter().max_by_key(risk) {
        Some(server) => Fact::Unknown(reason, [&[Minio::Off], server.data.candidates()].concat()),
        None => Fact::Default(Minio::Off),
    }
}

/// The host of an endpoint or a URL, without its credentials and its port.
pub(crate) fn host_of(address: &str) -> &str {
    let address = address.split_once("://").map_or(address, |(_, rest)| rest);
    let address = address.rsplit_once('@').map_or(address, |(_, rest)| rest);
    address.split([':', '/']).next().unwrap_or(address)
}
