//! Finds the files that belong beside a class, such as its rules and its gradebook.

use std::path::{Path, PathBuf};

use commands::exit::Failure;
use gradebook::Rules;

/// Reads the rules from the named file, or else from `class.toml` beside the class if it exists.
pub fn read_rules(named: Option<&Path>, class: &Path) -> Result<Rules, Failure> {
    let path = rules_path(named, class);
    if named.is_none() && !path.is_file() {
        return Ok(Rules::default());
    }
    Rules::read(&path).map_err(Failure::usage)
}

pub fn rules_path(named: Option<&Path>, class: &Path) -> PathBuf {
    named.map_or_else(|| beside(class, "class.toml"), Path::to_owned)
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
