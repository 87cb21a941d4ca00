//! The public paths and names of earlier releases. A module takes its old names from the `in_…` module below.
//! `compat` in the crate `ringside` explains the rest.

#![allow(deprecated, reason = "this module is made of deprecated names")]

#[macro_use]
#[path = "../../../engine/src/compat/macros.rs"]
mod macros;
mod methods;

// `renamed_types!` looks for modules here.
use crate as draw;

pub(crate) mod in_draw {
    pub use crate::{RealRingTarget as Target, summarize_nodes as nodes_text};

    renamed_types! {
        Focus = draw::RealRingFocus;
        Picture = draw::RealRingDiagram;
    }

    pub mod mark {
        pub use crate::state_style::{
            severity_rank as worst_first, state_css_class as tone, state_symbol as sign,
        };
    }

    pub mod observed {
        pub use crate::real::observed::{
            build_timeline as timeline, fill_beliefs as beliefs, to_instant as instant_of,
            to_wall_time as wall_of,
        };
    }

    pub mod partitions {
        renamed_types! { PartitionsView = draw::real::partitions::PartitionsView; }
    }
}

pub(crate) mod in_draw_beliefs {
    pub use crate::beliefs::{
        describe_cell as describe, describe_matrix as summary, describe_wrong_beliefs as disagreements,
    };

    renamed_types! { BeliefPicture = draw::beliefs::BeliefMatrix; }
}

pub(crate) mod in_draw_geometry {
    pub use crate::geometry::{KEY_COUNT as KEYS, key_at_angle as key_at};

    renamed_types! { Span = draw::geometry::KeySpan; }
}

pub(crate) mod in_draw_palette {
    pub use crate::palette::{
        CSS_PROPERTIES as PROPERTIES, OWNER_HUE_COUNT as OWNER_HUES, colour_table as colours,
        message_role as role_of, theme_colours as of_theme, tints_to_rgba as pixels,
    };
}

pub(crate) mod in_draw_ring {
    pub use crate::ring::{
        DetailLevel as Scale, LinkFaultKind as Trouble, MAX_COLOURED as COLOURED, RingTarget as Target,
    };
    pub use crate::snapshot::ProcessState as Process;

    renamed_types! {
        Area = draw::ring::Rect;
        Attention = draw::ring::RingInteraction;
        Cut = draw::ring::RingCut;
        Flight = draw::ring::FlightTiming;
        Followed = draw::ring::FollowedHeartbeat;
        Ingester = draw::ring::IngesterView;
        Layout = draw::ring::RingLayout;
        Link = draw::ring::FaultyLink;
        Outsider = draw::ring::OtherProcess;
        Room = draw::ring::ButtonPlacer;
        Stream = draw::ring::TracedStream;
        Way = draw::ring::HeartbeatHop;
    }
}

pub(crate) mod in_draw_snapshot {
    pub use crate::snapshot::{MilestoneCause as Why, MilestoneTopic as Topic};
}

pub(crate) mod in_draw_svg {
    pub use crate::svg::{SvgColours as Colours, escape_xml as escaped, render_svg as write};
}

pub(crate) mod in_draw_table {
    pub use crate::table::{InstanceColumn as Column, filter_and_sort as arrange, natural_cmp as natural};

    renamed_types! {
        Order = draw::table::SortOrder;
        Row = draw::table::InstanceRow;
        Window = draw::table::RowWindow;
    }
}

pub(crate) mod in_draw_timeline {
    pub use crate::Hover as TimelineTarget;
    pub use crate::timeline::describe_timeline as summary;

    renamed_types! { TimelinePicture = draw::timeline::TimelineDiagram; }
}
