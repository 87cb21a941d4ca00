//! The instances of a ring as a sortable, filterable table, which is also the diagram's text alternative.

use std::cmp::Ordering;
use std::time::Duration;

use ringside_engine::base::sort;
use ringside_engine::dskit::ring::DisplayedState;

use super::state_style::severity_rank;

#[derive(Debug, Clone, PartialEq)]
pub struct InstanceRow {
    /// The instance's index in the ring.
    pub index: u32,
    pub id: String,
    /// The availability zone, which may be empty.
    pub zone: String,
    /// The gRPC address, as `host:port`.
    pub address: String,
    /// The state as `/ring` shows it.
    pub state: DisplayedState,
    /// `None` if the heartbeat is in the future.
    pub heartbeat_age: Option<Duration>,
    /// The number of tokens.
    pub tokens: usize,
    /// The share of its zone's keys that the instance owns, in percent.
    pub percent: f64,
    /// The expected ownership: the instance's share of its zone's tokens, in percent.
    pub expected_percent: f64,
    /// Whether the instance is read-only, which excludes it from shuffle shards.
    pub read_only: bool,
    /// The registration time in Unix seconds; 0 if unknown.
    pub registered: i64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum InstanceColumn {
    /// The ID. Digits are compared as numbers.
    Instance,
    Zone,
    Address,
    /// The state, worst first.
    State,
    /// The age of the last heartbeat.
    Heartbeat,
    Tokens,
    Ownership,
    /// The deviation of the ownership from the expected ownership.
    Expected,
    ReadOnly,
    Registered,
}

impl InstanceColumn {
    /// All columns, from left to right.
    pub const ALL: [Self; 10] = [
        Self::Instance,
        Self::State,
        Self::Zone,
        Self::Heartbeat,
        Self::Tokens,
        Self::Ownership,
        Self::Expected,
        Self::Address,
        Self::ReadOnly,
        Self::Registered,
    ];

    pub const fn title(self) -> &'static str {
        match self {
            Self::Instance => "Instance",
            Self::Zone => "Zone",
            Self::Address => "Address",
            Self::State => "State",
            Self::Heartbeat => "Heartbeat",
            Self::Tokens => "Tokens",
            Self::Ownership => "Owns",
            Self::Expected => "vs expected",
            Self::ReadOnly => "Read-only",
            Self::Registered => "Registered",
        }
    }

    /// A stable identifier for the column in the web UI.
    pub const fn key(self) -> &'static str {
        match self {
            Self::Instance => "instance",
            Self::Zone => "zone",
            Self::Address => "address",
            Self::State => "state",
            Self::Heartbeat => "heartbeat",
            Self::Tokens => "tokens",
            Self::Ownership => "ownership",
            Self::Expected => "expected",
            Self::ReadOnly => "read-only",
            Self::Registered => "registered",
        }
    }

    /// Whether the column's cells are numbers, which are right-aligned.
    pub const fn is_numeric(self) -> bool {
        matches!(self, Self::Heartbeat | Self::Tokens | Self::Ownership | Self::Expected)
    }

    fn compare(self, a: &InstanceRow, b: &InstanceRow) -> Ordering {
        match self {
            Self::Instance => natural_cmp(&a.id, &b.id),
            Self::Zone => natural_cmp(&a.zone, &b.zone),
            Self::Address => natural_cmp(&a.address, &b.address),
            Self::State => severity_rank(a.state).cmp(&severity_rank(b.state)),
            Self::Heartbeat => a.heartbeat_age.cmp(&b.heartbeat_age),
            Self::Tokens => a.tokens.cmp(&b.tokens),
            Self::Ownership => a.percent.total_cmp(&b.percent),
            Self::Expected => a.deviation_percent().total_cmp(&b.deviation_percent()),
            Self::ReadOnly => a.read_only.cmp(&b.read_only),
            Self::Registered => a.registered.cmp(&b.registered),
        }
    }
}

impl InstanceRow {
    /// How much more than expected the instance owns, in percent of the expected ownership.
    pub fn deviation_percent(&self) -> f64 {
        if self.expected_percent > 0.0 { (self.percent / self.expected_percent - 1.0) * 100.0 } else { 0.0 }
    }

    /// Whether the row matches a lowercase filter term.
    fn matches_term(&self, term: &str) -> bool {
        let fields = [&*self.id, &*self.zone, &*self.address, self.state.name()];
        fields.iter().any(|field| field.to_lowercase().contains(term))
            || term == "read-only" && self.read_only
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SortOrder {
    /// The column; `None` is the initial order, problems first.
    pub column: Option<InstanceColumn>,
    pub descending: bool,
}

impl SortOrder {
    /// Problems first: UNHEALTHY, then everything that is not ACTIVE, then the rest.
    pub const PROBLEMS_FIRST: Self = Self { column: None, descending: false };

    /// The order after a click on a column's heading. A second click reverses it.
    pub fn after_click(self, column: InstanceColumn) -> Self {
        Self { column: Some(column), descending: self.column == Some(column) && !self.descending }
    }
}

/// Returns the indices of the `rows` that match every whitespace-separated term of `filter`, sorted by
/// `order`. Ties are sorted by name.
pub fn filter_and_sort(rows: &[InstanceRow], filter: &str, order: SortOrder) -> Vec<u32> {
    let filter = filter.to_lowercase();
    let terms: Vec<&str> = filter.split_whitespace().collect();
    let mut indices: Vec<u32> = (0..rows.len() as u32)
        .filter(|&index| terms.iter().all(|term| rows[index as usize].matches_term(term)))
        .collect();
    sort::by(&mut indices, |&a, &b| {
        let (a, b) = (&rows[a as usize], &rows[b as usize]);
        let ordering = order.column.unwrap_or(InstanceColumn::State).compare(a, b);
        let ordering = if order.descending { ordering.reverse() } else { ordering };
        ordering.then_with(|| natural_cmp(&a.id, &b.id))
    });
    indices
}

/// Compares so that `loki-2` comes before `loki-10`.
pub fn natural_cmp(a: &str, b: &str) -> Ordering {
    let (mut a_rest, mut b_rest) = (a, b);
    loop {
        let (a_digit_count, b_digit_count) = (leading_digit_count(a_rest), leading_digit_count(b_rest));
        if a_digit_count > 0 && b_digit_count > 0 {
            let [a_number, b_number] = [&a_rest[..a_digit_count], &b_rest[..b_digit_count]]
                .map(|digits| digits.trim_start_matches('0'));
            match a_number.len().cmp(&b_number.len()).then_with(|| a_number.cmp(b_number)) {
                Ordering::Equal => (a_rest, b_rest) = (&a_rest[a_digit_count..], &b_rest[b_digit_count..]),
                unequal => return unequal,
            }
            continue;
        }
        let (mut a_chars, mut b_chars) = (a_rest.chars(), b_rest.chars());
        match (a_chars.next(), b_chars.next()) {
            (Some(a_char), Some(b_char)) if a_char == b_char => {
                (a_rest, b_rest) = (a_chars.as_str(), b_chars.as_str())
            }
            // `loki-01` and `loki-1` have equal numbers but are different names, so compare them as text.
            (None, None) => return a.cmp(b),
            (a_char, b_char) => return a_char.cmp(&b_char),
        }
    }
}

fn leading_digit_count(text: &str) -> usize {
    text.bytes().take_while(u8::is_ascii_digit).count()
}

/// Which rows of a long table to render, so that scrolling stays fast.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RowWindow {
    /// The index of the first row to render.
    pub first: usize,
    /// The index after the last row to render.
    pub end: usize,
}

impl RowWindow {
    /// The rows that are visible at a scroll position, plus a few extra on each side. Lengths are in pixels.
    pub fn for_scroll(row_count: usize, scroll_top: f64, viewport_height: f64, row_height: f64) -> Self {
        const OVERSCAN_ROWS: usize = 6;
        let first = (scroll_top.max(0.0) / row_height) as usize;
        let visible_count = (viewport_height.max(0.0) / row_height).ceil() as usize + 1;
        // Round down to a multiple of 4, so that small scrolls don't change the window.
        let first = first.saturating_sub(OVERSCAN_ROWS) & !3;
        Self {
            first: first.min(row_count),
            end: (first + visible_count + 2 * OVERSCAN_ROWS + 4).min(row_count),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn test_row(index: u32, id: &str, percent: f64, state: DisplayedState) -> InstanceRow {
        InstanceRow {
            index,
            id: id.to_owned(),
            zone: format!("zone-{}", index % 2),
            address: format!("10.0.0.{index}:9095"),
            state,
            heartbeat_age: Some(Duration::from_secs(u64::from(index))),
            tokens: 128,
            percent,
            expected_percent: 33.3,
            read_only: index == 2,
            registered: 0,
        }
    }

    fn sample_rows() -> Vec<InstanceRow> {
        vec![
            test_row(0, "loki-1", 30.0, DisplayedState::ACTIVE),
            test_row(1, "loki-10", 40.0, DisplayedState::Unhealthy),
            test_row(2, "loki-2", 30.0, DisplayedState::ACTIVE),
        ]
    }

    fn sorted_indices(filter: &str, column: InstanceColumn, descending: bool) -> Vec<u32> {
        filter_and_sort(&sample_rows(), filter, SortOrder { column: Some(column), descending })
    }

    #[test]
    fn names_sort_in_natural_order() {
        assert_eq!(sorted_indices("", InstanceColumn::Instance, false), [0, 2, 1]);
        assert_eq!(natural_cmp("a-01", "a-1"), Ordering::Less);
        assert_eq!(natural_cmp("a-99999999999999999999999", "a-100000000000000000000000"), Ordering::Less);
        assert_eq!(natural_cmp("zone-a-2", "zone-b-1"), Ordering::Less);
    }

    #[test]
    fn ties_sort_by_name_in_both_directions() {
        assert_eq!(sorted_indices("", InstanceColumn::Ownership, false), [0, 2, 1]);
        assert_eq!(sorted_indices("", InstanceColumn::Ownership, true), [1, 0, 2]);
        assert_eq!(sorted_indices("", InstanceColumn::State, false), [1, 0, 2], "UNHEALTHY comes first");
    }

    #[test]
    fn a_filter_keeps_rows_that_match_all_its_terms() {
        assert_eq!(sorted_indices("unhealthy", InstanceColumn::Instance, false), [1]);
        assert_eq!(sorted_indices("LOKI zone-0", InstanceColumn::Instance, false), [0, 2]);
        assert_eq!(sorted_indices("read-only", InstanceColumn::Instance, false), [2]);
        assert!(sorted_indices("nothing", InstanceColumn::Instance, false).is_empty());
    }

    #[test]
    fn the_default_order_and_the_state_column_both_sort_the_worst_state_first() {
        let states = [
            DisplayedState::ACTIVE,
            DisplayedState::LEFT,
            DisplayedState::JOINING,
            DisplayedState::Unhealthy,
            DisplayedState::LEAVING,
            DisplayedState::ACTIVE,
        ];
        let rows: Vec<InstanceRow> = states
            .iter()
            .zip(0..)
            .map(|(&state, i)| test_row(i, &format!("a-{}", 10 - i), 1.0, state))
            .collect();
        let expected = [3, 4, 2, 1, 5, 0];
        assert_eq!(filter_and_sort(&rows, "", SortOrder::PROBLEMS_FIRST), expected);
        assert_eq!(
            filter_and_sort(&rows, "", SortOrder::PROBLEMS_FIRST.after_click(InstanceColumn::State)),
            expected
        );
    }

    #[test]
    fn a_second_click_reverses_the_order() {
        let order = SortOrder::PROBLEMS_FIRST.after_click(InstanceColumn::Zone);
        assert_eq!(order, SortOrder { column: Some(InstanceColumn::Zone), descending: false });
        assert!(order.after_click(InstanceColumn::Zone).descending);
        assert_eq!(
            order.after_click(InstanceColumn::Tokens),
            SortOrder { column: Some(InstanceColumn::Tokens), descending: false }
        );
    }

    #[test]
    fn a_window_covers_the_visible_rows_and_stays_in_bounds() {
        let window = RowWindow::for_scroll(1000, 4000.0, 400.0, 40.0);
        assert!(window.first <= 100 && window.end >= 111 && window.end - window.first < 40);
        assert_eq!(RowWindow::for_scroll(3, 0.0, 400.0, 40.0), RowWindow { first: 0, end: 3 });
        assert_eq!(RowWindow::for_scroll(0, 900.0, 400.0, 40.0), RowWindow { first: 0, end: 0 });
    }
}
