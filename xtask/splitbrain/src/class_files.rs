//! Finds and checks the files that belong to a class, such as its rules and its rosters.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use commands::exit::Failure;
use commands::output;
use gradebook::Rules;
use platforms::note::excerpt;
use platforms::table::{Encoding, text_of};

/// Says which of the `files` are not in Unicode, with a sample that shows whether they are read
/// correctly. A file that cannot be read is left for its reader to report.
pub fn name_legacy_encodings(
    files: impl IntoIterator<Item = impl AsRef<Path>>,
) -> Result<(), Failure> {
    /// No table may be larger.
    const MAX_FILE_MB: u64 = 32;
    let files = files.into_iter().map(|file| file.as_ref().to_owned());
    // A pipe can be read only once.
    for file in files.filter(|file| file.is_file()).collect::<BTreeSet<_>>() {
        let bytes = formats::text::read_at_most(&file, MAX_FILE_MB).unwrap_or_default();
        // Text has no zero bytes, unlike a workbook.
        if let Some(encoding) = Encoding::of(&bytes).legacy_name()
            && !bytes.contains(&0)
        {
            let text = text_of(&bytes);
            let cells = text.split([',', ';', '\t', '"', '\r', '\n']);
            let sample = cells
                .rev()
                .find(|cell| !cell.is_ascii())
                .unwrap_or_default();
            output::print(&format!(
                "{} is not in Unicode, and is read as {encoding}. If `{}` looks wrong, save the \
                 file as UTF-8 and repeat the command.\n\n",
                file.display(),
                excerpt(sample)
            ))?;
        }
    }
    Ok(())
}

/// Returns the files from which the marking scheme reads external results.
pub fn column_files(rules: &Rules) -> Vec<PathBuf> {
    let columns = rules
        .scheme()
        .into_iter()
        .flat_map(|it| it.columns.values());
    let files = columns.filter_map(|column| column.file.as_ref());
    files.map(|file| rules.beside(file)).collect()
}

/// Returns the path of the file `name` in the folder that contains `class`.
pub fn beside(class: &Path, name: &str) -> PathBuf {
    if class.file_name().is_some() {
        return class.with_file_name(name);
    }
    // Paths such as `.` and `..` have no file name until they are resolved.
    let named = class.canonicalize().unwrap_or_else(|_| class.to_owned());
    named.with_file_name(name)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::beside;

    #[test]
    fn beside_finds_the_parent_folder_for_any_form_of_path() {
        let name = "gradebook.db";
        for (class, expected) in [
            ("hw1", "gradebook.db"),
            ("hw1/", "gradebook.db"),
            ("../hw1.zip", "../gradebook.db"),
            ("/course/hw1", "/course/gradebook.db"),
        ] {
            assert_eq!(beside(Path::new(class), name), Path::new(expected));
        }
        let here = std::env::current_dir().unwrap();
        assert_eq!(beside(Path::new("."), name), here.with_file_name(name));
    }
}
