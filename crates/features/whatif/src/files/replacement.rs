//! Decides whether a new file adds to the tab's files, or replaces them. Two clusters must never be merged.

use ringside_config::release::grouping::Part;
use ringside_config::setup::SetupFile;
use ringside_config::{ConfigFlavour, find_services};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FileKind {
    /// A Compose file, manifests or a script.
    Launcher {
        needs_config: bool,
    },
    Config,
    /// A HelmRelease, an Application or the like.
    Installer {
        needs_values: bool,
    },
    Values,
    /// Too few values to be a cluster of their own.
    Overlay,
    /// It only makes sense on top of other files.
    Addition,
}

impl FileKind {
    pub(super) fn of(name: &str, text: &str) -> Self {
        let Ok(file) = SetupFile::read(name, text) else { return Self::Addition };
        // A second paste of a few values is more likely a correction than a layer.
        let is_named = name.contains('.');
        match Part::read(text) {
            Some(part) if part.is_installer() => Self::Installer { needs_values: file.needs_values() },
            Some(part) if part.is_overlay() && is_named => Self::Overlay,
            Some(part) if part.is_of_helm() => Self::Values,
            _ if name.contains(".override.") || file.needs_values() => Self::Addition,
            _ if !find_services(text).is_empty() => Self::Launcher { needs_config: file.needs_config() },
            _ if file.report().flavour == ConfigFlavour::Helm => Self::Values,
            _ => Self::Config,
        }
    }

    /// `is_wanted` says that the earlier files name one that is missing.
    pub(super) fn keeps(self, earlier: Self, is_wanted: bool) -> bool {
        match (self, earlier) {
            (Self::Addition, _) | (Self::Overlay, Self::Values | Self::Installer { .. }) => true,
            (Self::Launcher { needs_config }, Self::Config)
            | (Self::Config, Self::Launcher { needs_config }) => needs_config,
            (Self::Installer { needs_values }, Self::Values | Self::Overlay) => needs_values,
            (Self::Values, Self::Installer { needs_values }) => needs_values || is_wanted,
            (Self::Values | Self::Overlay, Self::Values | Self::Overlay | Self::Addition) => is_wanted,
            (Self::Config, Self::Config | Self::Addition) => is_wanted,
            _ => false,
        }
    }
}
