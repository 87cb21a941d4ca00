//! A made-up day of logs from six streams, and what a query over a part of that day has to fetch.

use std::ops::Range;

/// Times are quarter hours since midnight. A chunk can begin on the day before.
pub(super) type Quarter = i32;

pub(super) const DAY: Range<Quarter> = 0..96;

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Stream {
    /// The stream's place in [`STREAMS`].
    pub row: usize,
    pub app: &'static str,
    pub env: &'static str,
    chunk_length: Quarter,
    /// The start of the chunk that holds the day's first line.
    first_start: Quarter,
    pub chunk_mb: f64,
}

pub(super) const STREAMS: [Stream; 6] = [
    Stream { row: 0, app: "blog", env: "prod", chunk_length: 4, first_start: -3, chunk_mb: 10.0 },
    Stream { row: 1, app: "blog", env: "test", chunk_length: 8, first_start: -5, chunk_mb: 1.0 },
    Stream { row: 2, app: "shop", env: "prod", chunk_length: 2, first_start: 0, chunk_mb: 10.0 },
    Stream { row: 3, app: "shop", env: "test", chunk_length: 8, first_start: -2, chunk_mb: 1.0 },
    Stream { row: 4, app: "mail", env: "prod", chunk_length: 4, first_start: -2, chunk_mb: 2.0 },
    Stream { row: 5, app: "mail", env: "test", chunk_length: 8, first_start: 0, chunk_mb: 1.0 },
];

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Chunk {
    pub row: usize,
    pub time: Range<Quarter>,
}

impl Stream {
    pub(super) fn mb_per_quarter(self) -> f64 {
        self.chunk_mb / f64::from(self.chunk_length)
    }

    pub(super) fn chunks(self) -> impl Iterator<Item = Chunk> {
        let starts = (self.first_start..DAY.end).step_by(self.chunk_length as usize);
        starts.map(move |start| Chunk { row: self.row, time: start..start + self.chunk_length })
    }
}

/// What a query or a subquery needs. It downloads whole chunks, but only unpacks the part within its own time.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Fetch {
    pub time: Range<Quarter>,
    pub chunks: Vec<Chunk>,
    pub read_mb: f64,
}

impl Fetch {
    pub(super) fn new(streams: &[Stream], time: Range<Quarter>) -> Self {
        let chunks = streams.iter().flat_map(|stream| stream.chunks());
        Self {
            chunks: chunks
                .filter(|chunk| chunk.time.end > time.start && chunk.time.start < time.end)
                .collect(),
            read_mb: streams.iter().map(|stream| stream.mb_per_quarter() * time.len() as f64).sum(),
            time,
        }
    }

    /// One fetch for each split of `time`, with the newest first. The splits follow the clock, as in Loki.
    pub(super) fn split(streams: &[Stream], time: &Range<Quarter>, length: Quarter) -> Vec<Self> {
        let ends = (time.start + 1..=time.end).rev().step_by(length as usize);
        ends.map(|end| Self::new(streams, time.start.max(end - length)..end)).collect()
    }

    pub(super) fn downloaded_mb(&self) -> f64 {
        self.chunks.iter().map(|chunk| STREAMS[chunk.row].chunk_mb).sum()
    }
}

pub(super) fn format_clock(time: Quarter) -> String {
    format!("{:02}:{:02}", time / 4, time % 4 * 15)
}
