//! Names the charts for which a row's worst case holds, while the chart's version is unknown.

use ringside_change::outcome::Column;
use ringside_cluster::version::Version;
use ringside_config::outline::read_for_each_chart;
use ringside_engine::base::text::format_list;

use super::table::QueryTable;
use crate::cluster::open::describe_setting;

pub(super) const AT_WORST: &str = "at worst";

impl QueryTable {
    /// Empty unless the chart's version changes a cell of the row.
    pub(super) fn describe_worst_charts(&self, row: usize) -> String {
        if row >= self.rows.len() {
            return String::new();
        }

        let mut clauses = Vec::new();
        for column in Column::ALL {
            let Some((name, value)) = self.compare_variants(row, column).1 else { continue };
            if self.query.depends_on_chart_version(name) {
                let clause =
                    format!("{} ({})", self.name_charts(name, &value), describe_setting(name, &value));
                clauses.extend((!clauses.contains(&clause)).then_some(clause));
            }
        }
        if clauses.is_empty() {
            return String::new();
        }
        format!("At worst: that holds for {}.", clauses.join(", and for "))
    }

    fn name_charts(&self, name: &str, value: &str) -> String {
        let readings = self
            .charts
            .get_or_init(|| self.query.outline.as_deref().map(read_for_each_chart).unwrap_or_default());
        let has_value = readings
            .iter()
            .map(|(version, facts)| (*version, facts.get(name).assumed().as_deref() == Some(value)));

        match &list_ranges(has_value.collect())[..] {
            [] => "some charts".into(),
            ranges => format!("charts {}", format_list(ranges)),
        }
    }
}

/// Takes versions in rising order, each with whether it belongs to a range.
fn list_ranges(mut versions: Vec<(Version, bool)>) -> Vec<String> {
    versions.dedup_by_key(|(_, belongs)| *belongs);
    let starts = versions.iter().enumerate().filter(|(_, (_, belongs))| *belongs);
    let ranges = starts.filter_map(|(index, (from, _))| match (index, versions.get(index + 1)) {
        (0, None) => None,
        (0, Some((until, _))) => Some(format!("before {until}")),
        (_, None) => Some(format!("from {from} on")),
        (_, Some((until, _))) => Some(format!("from {from} until before {until}")),
    });
    ranges.collect()
}
