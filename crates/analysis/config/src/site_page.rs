//! The pages of Ringside's site that explain a finding at length.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SitePage {
    IndexTypes,
    LeavingSimpleScalable,
}

impl SitePage {
    pub const ALL: [Self; 2] = [Self::IndexTypes, Self::LeavingSimpleScalable];

    pub fn of_rule(rule: &str) -> Option<Self> {
        match rule {
            "INDEX-REMOVED" | "SCHEMA-METADATA" | "SCHEMA-NONE" | "SCHEMA-ORDER" | "SCHEMA-TSDB" => {
                Some(Self::IndexTypes)
            }
            "SCALABLE-GONE" => Some(Self::LeavingSimpleScalable),
            _ => None,
        }
    }

    pub const fn title(self) -> &'static str {
        match self {
            Self::IndexTypes => "TSDB or boltdb-shipper?",
            Self::LeavingSimpleScalable => "Leaving simple scalable mode",
        }
    }

    /// Relative to the root of the site.
    pub const fn address(self) -> &'static str {
        match self {
            Self::IndexTypes => "learn/tsdb-or-boltdb-shipper.html#switch",
            Self::LeavingSimpleScalable => "manual/simple-scalable.html",
        }
    }

    /// For a terminal, which doesn't know where the site is hosted.
    pub fn describe(self) -> String {
        format!("“{}” on Ringside’s site, at {}", self.title(), self.address())
    }
}
