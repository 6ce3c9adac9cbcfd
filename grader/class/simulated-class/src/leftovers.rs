//! Adds harmless clutter to a submission. None of it may cost a point.

use crate::mistakes::LIBRARY;
use crate::submission::RawFiles;

#[derive(Clone, Copy)]
pub(crate) enum Leftover {
    Demo,
    OldFile,
    OwnTests,
    Windows,
    Notes,
}

pub(crate) const LEFTOVERS: &[Leftover] = &[
    Leftover::Demo,
    Leftover::OldFile,
    Leftover::OwnTests,
    Leftover::Windows,
    Leftover::Notes,
];

impl Leftover {
    pub(crate) fn description(self) -> &'static str {
        match self {
            Self::Demo => "with a main.rs to try it",
            Self::OldFile => "with an old version that no mod declares",
            Self::OwnTests => "with own tests",
            Self::Windows => "with the line ends and the byte order mark of Windows",
            Self::Notes => "with notes",
        }
    }
}

/// Adds `leftover` to the files of a crate.
pub(crate) fn add_leftover(leftover: Leftover, files: &mut RawFiles) {
    let mut add = |path: &str, text: &str| {
        files.insert(path.to_owned(), text.as_bytes().to_vec());
    };
    match leftover {
        Leftover::Demo => add(
            "src/main.rs",
            "fn main() {\n    println!(\"{:?}\", std::fs::read(\"state.json\"));\n}\n",
        ),
        Leftover::OldFile => add("src/lib_old.rs", "this was no Rust yet {\n"),
        Leftover::OwnTests => {
            let test = "#[test]\nfn reads() {\n    let _ = std::fs::read(\"state.json\");\n}\n";
            add("src/own_tests.rs", test);
            if let Some(library) = files.get_mut(LIBRARY) {
                library.extend(b"\n#[cfg(test)]\nmod own_tests;\n");
            }
        }
        Leftover::Windows => {
            for bytes in files.values_mut() {
                let text = String::from_utf8_lossy(bytes).replace('\n', "\r\n");
                *bytes = format!("\u{feff}{text}").into_bytes();
            }
        }
        Leftover::Notes => add("notes.txt", "Took me three evenings.\n"),
    }
}
