//! The presentation of a plan: its verdict and table, and its rendering as text, JSON, Markdown and HTML.

mod brief;
mod comment;
mod costs;
mod details;
pub(super) mod html;
mod link;
pub(super) mod obstacle;
pub(super) mod output;
pub(super) mod page_details;
pub(super) mod review;
mod text;
pub(super) mod verdict;
