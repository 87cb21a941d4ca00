//! Which streams the ingesters take. They arrive one by one, each in a push of its own.

use ringside_engine::dskit::ring::{Ring, push_quorum};
use ringside_engine::loki::limits::stream_share;
use ringside_engine::loki::service::predict_push;
use ringside_engine::loki::token_for;

use crate::explainer::rings::now;

pub(super) const APPS: [&str; 3] = ["blog", "shop", "mail"];
pub(super) const ENVIRONMENTS: [&str; 2] = ["prod", "test"];
pub(super) const LIMIT: usize = 60;
pub(super) const COPIES: usize = 3;

pub(super) struct Admission {
    pub ring: Ring,
    /// How many streams each ingester takes.
    pub share: usize,
    pub streams: Vec<Stream>,
    /// For each ingester, the indices of its streams.
    pub held: Vec<Vec<usize>>,
}

pub(super) struct Stream {
    pub key: u32,
    pub owner: u32,
    pub is_refused: bool,
    /// It gets no more lines, but keeps its places.
    pub is_idle: bool,
}

impl Admission {
    pub(super) fn new(ring: Ring) -> Self {
        let ingester_count = ring.topology().instance_count();
        let share = stream_share(LIMIT as f64, COPIES, 1, ingester_count) as usize;

        Self { ring, share, streams: Vec::new(), held: vec![Vec::new(); ingester_count] }
    }

    /// Sends each user's streams. With no users, the streams don't have that label.
    pub(super) fn send_all(&mut self, user_count: usize) {
        for user in 1..=user_count.max(1) {
            let user = if user_count > 0 { format!(r#", user="{user}""#) } else { String::new() };

            for env in ENVIRONMENTS {
                for app in APPS {
                    let labels = format!(r#"{{app="{app}", env="{env}", service_name="{app}"{user}}}"#);
                    self.send(token_for("fake", labels));
                }
            }
        }
    }

    /// An ingester with room keeps its copy, even if the push is refused.
    fn send(&mut self, key: u32) {
        let replicas = predict_push(&self.ring, key, now(), |_| true).ingesters;

        let mut copy_count = 0;
        for (ingester, _) in &replicas {
            let held = &mut self.held[*ingester as usize];
            if held.len() < self.share {
                held.push(self.streams.len());
                copy_count += 1;
            }
        }

        let owner = replicas.first().map_or(0, |(owner, _)| *owner);
        self.streams.push(Stream {
            key,
            owner,
            is_refused: copy_count < push_quorum(COPIES),
            is_idle: false,
        });
    }

    pub(super) fn let_all_idle(&mut self) {
        self.streams.iter_mut().for_each(|stream| stream.is_idle = true);
    }

    /// The accepted and the refused ones among the streams that still get lines.
    pub(super) fn counts(&self) -> [usize; 2] {
        let active = || self.streams.iter().filter(|stream| !stream.is_idle);
        [false, true].map(|is_refused| active().filter(|stream| stream.is_refused == is_refused).count())
    }

    pub(super) fn is_full(&self, ingester: usize) -> bool {
        self.held[ingester].len() >= self.share
    }
}
