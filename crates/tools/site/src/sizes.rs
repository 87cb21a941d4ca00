//! Measures how many bytes a browser downloads on its first visit to the site.

use std::path::{Path, PathBuf};
use std::{fmt, fs};

use crate::pack::{SiteError, files_with_extension};

/// The file types that a browser must load before the web UI runs; samples and icons do not count.
const EXTENSIONS: [&str; 4] = ["wasm", "js", "css", "html"];

/// The file sizes of a packed folder. `Display` prints them as a table with a total.
pub(crate) struct DownloadSizes(Vec<SizeRow>);

struct SizeRow {
    name: String,
    /// Uncompressed, with gzip, and with Brotli.
    bytes: [u64; 3],
}

impl DownloadSizes {
    /// Measures the files of `dist` and the compressed copies that `pack` wrote next to them.
    pub(crate) fn measure(dist: &Path) -> Result<Self, SiteError> {
        let mut rows = Vec::new();
        for extension in EXTENSIONS {
            for file in files_with_extension(dist, extension)? {
                let name = file.strip_prefix(dist).unwrap_or(&file).display().to_string();
                let [gzip, brotli] = ["gz", "br"].map(|suffix| file.with_added_extension(suffix));
                rows.push(SizeRow { name, bytes: [file_size(file)?, file_size(gzip)?, file_size(brotli)?] });
            }
        }
        Ok(Self(rows))
    }

    fn total(&self) -> [u64; 3] {
        self.0.iter().fold([0; 3], |sum, row| std::array::from_fn(|i| sum[i] + row.bytes[i]))
    }
}

impl fmt::Display for DownloadSizes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let width = self.0.iter().map(|row| row.name.len()).max().unwrap_or(0).max("bytes".len());
        writeln!(f, "{:width$}  {:>9}  {:>9}  {:>9}", "bytes", "plain", "gzip 9", "brotli 11")?;
        let total = SizeRow { name: "total".to_owned(), bytes: self.total() };
        for SizeRow { name, bytes: [plain, gzip, brotli] } in self.0.iter().chain([&total]) {
            writeln!(f, "{name:width$}  {plain:>9}  {gzip:>9}  {brotli:>9}")?;
        }
        Ok(())
    }
}

fn file_size(path: PathBuf) -> Result<u64, SiteError> {
    fs::metadata(&path).map(|metadata| metadata.len()).map_err(|source| SiteError::Read { path, source })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_ends_with_the_sum_of_its_rows() {
        let row = |name: &str, bytes| SizeRow { name: name.to_owned(), bytes };
        let sizes = DownloadSizes(vec![row("page.wasm", [1000, 400, 300]), row("page.js", [200, 90, 80])]);
        let table = sizes.to_string();
        assert_eq!(
            table.lines().last().unwrap().split_whitespace().collect::<Vec<_>>(),
            ["total", "1200", "490", "380"]
        );
    }
}
