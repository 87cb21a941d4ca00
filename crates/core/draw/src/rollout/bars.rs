//! The lanes of pushes, queries and log lines.

use std::ops::Range;

use ringside_engine::sim::experiment::rolling_update::RequestKind;

use super::lanes::{LineMark, RequestMark, RolloutLanes, Track};
use crate::timeline::requests::{BarLook, FAILING, PARTLY_FAILING, QUIET, WARNING};
use crate::timeline::{LineLevel, format_share};

/// A period in which all requests fail has at least this share, because it begins and ends within a second.
pub const MIN_OUTAGE_SHARE: f64 = 0.9;

pub(super) struct Bar {
    pub(super) seconds: Range<u64>,
    pub(super) look: BarLook,
    /// The first that fits is shown.
    pub(super) texts: Vec<String>,
}

impl RolloutLanes {
    pub(crate) fn request_marks(&self, kind: RequestKind) -> Track<RequestMark> {
        let track = if kind == RequestKind::Pushes { &self.pushes } else { &self.queries };
        // A track has the state at the end of each second.
        let periods = self.failures.iter().filter(|period| period.what == kind);
        let failures: Vec<_> = periods
            .map(|period| (period.from.as_secs() + 1..period.to.as_secs() + 1, period.share))
            .collect();
        let mut seconds = vec![0];
        seconds.extend(track.0.iter().map(|(second, _)| *second));
        seconds.extend(failures.iter().flat_map(|(seconds, _)| [seconds.start, seconds.end]));
        Track::sample(seconds, |second| {
            match failures.iter().find(|(seconds, _)| seconds.contains(&second)) {
                Some((_, share)) => RequestMark::Fails(*share),
                None => track.at(second).unwrap_or(RequestMark::Works),
            }
        })
    }

    pub(super) fn request_bars(&self, kind: RequestKind) -> Vec<Bar> {
        let to_bar = |(seconds, mark)| {
            let (look, word) = match mark {
                RequestMark::Works => (QUIET, "work"),
                RequestMark::NoSpare => (WARNING, "no spare"),
                RequestMark::Retried => (WARNING, "retried"),
                RequestMark::Fails(MIN_OUTAGE_SHARE..) => (FAILING, "fail"),
                RequestMark::Fails(_) => (PARTLY_FAILING, "some fail"),
            };
            let mut texts = vec![word.to_owned()];
            if let (RequestKind::Pushes, RequestMark::Fails(share @ ..MIN_OUTAGE_SHARE)) = (kind, mark) {
                texts.insert(0, format!("fail for {} of streams", format_share(share)));
            }
            Bar { seconds, look, texts }
        };
        self.request_marks(kind).spans(self.end + 1).map(to_bar).collect()
    }

    pub(super) fn line_bars(&self) -> Vec<Bar> {
        let spans: Vec<_> = self.lines.spans(self.end + 1).collect();
        let to_bar = |spans: &[(Range<u64>, LineMark)]| {
            let LineMark { level, has_earlier, .. } = spans[0].1;
            let share = format_share(spans.iter().map(|(_, mark)| mark.share).fold(0.0, f64::max));
            let (look, details) = match level {
                LineLevel::Hidden if !has_earlier => {
                    (WARNING, vec!["some new ones hidden".into(), "some hidden".into()])
                }
                LineLevel::Hidden => (level.look(), vec![format!("hidden in up to {share} of streams")]),
                LineLevel::Lost => (level.look(), vec![format!("lost in {share} of streams")]),
                LineLevel::Offline => (level.look(), vec!["none lost; some are out of reach".into()]),
                LineLevel::Dropped => (level.look(), vec!["clients may drop refused lines".into()]),
                _ => (level.look(), Vec::new()),
            };
            let texts = [details, vec![level.word().to_owned()]].concat();
            Bar { seconds: spans[0].0.start..spans[spans.len() - 1].0.end, look, texts }
        };
        spans
            .chunk_by(|(_, a), (_, b)| a.level == b.level && a.has_earlier == b.has_earlier)
            .map(to_bar)
            .collect()
    }
}
