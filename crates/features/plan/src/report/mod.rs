//! The presentation of a plan: its verdict and table, and its rendering as text, JSON, Markdown and HTML.

mod brief;
mod comment;
mod costs;
mod details;
pub(super) mod format;
pub(super) mod html;
mod link;
pub(super) mod obstacle;
pub(super) mod output;
pub(super) mod page_details;
pub(super) mod review;
pub(super) mod side_effects;
pub(super) mod table;
mod text;
pub(super) mod verdict;
