//! Ways to break a correct solution: invalid or forbidden code, and badly saved or packed files.

use verdict::score::Outcome;

use crate::expected::Answer;
use crate::random::Random;
use crate::submission::{RawFiles, Wrapping};

pub(crate) const LIBRARY: &str = "src/lib.rs";

/// Code at the end of `lib.rs` that keeps the rest from being tested.
pub(crate) struct Addition {
    pub(crate) name: &'static str,
    pub(crate) code: &'static str,
    /// The report must contain one of these phrases.
    pub(crate) named: &'static [&'static str],
}

/// Code that does not compile.
pub(crate) const UNCOMPILABLE: &[Addition] = &[
    Addition {
        name: "wrong type",
        code: "fn draft_count(words: &[&str]) -> u32 {\n    words.len()\n}\n",
        named: &["E0308", "mismatched types"],
    },
    Addition {
        name: "misspelt name",
        code: "fn draft_total(words: &[&str]) -> usize {\n    lenght(words)\n}\n",
        named: &["E0425", "lenght"],
    },
    Addition {
        name: "use after move",
        code: "fn draft_pair(words: Vec<String>) -> (Vec<String>, Vec<String>) {\n    (words, \
               words)\n}\n",
        named: &["E0382", "moved"],
    },
    Addition {
        name: "missing brace",
        code: "fn draft_twice(count: u64) -> u64 {\n    if count > 1 {\n        count * 2\n    } \
               else {\n        count\n}\n",
        named: &["draft_twice"],
    },
    Addition {
        name: "a crate of its own choice",
        code: "use indexmap::IndexMap as DraftMap;\n",
        named: &["does not list", "not among", "may use"],
    },
    Addition {
        name: "typographic quotes",
        code: "const DRAFT_TITLE: &str = \u{201c}draft\u{201d};\n",
        named: &["quotation mark", "U+201C", "typographic"],
    },
    Addition {
        name: "merge conflict",
        code: "<<<<<<< HEAD\nconst DRAFT_LIMIT: u8 = 3;\n=======\nconst DRAFT_LIMIT: u8 = 4;\n\
               >>>>>>> mine\n",
        named: &["<<"],
    },
];

/// Code that the submission policy rejects.
pub(crate) const FORBIDDEN: &[Addition] = &[
    Addition {
        name: "unsafe code",
        code: "fn draft_peek(value: &u64) -> u64 {\n    unsafe { std::ptr::read(value) }\n}\n",
        named: &["unsafe"],
    },
    Addition {
        name: "reads a file",
        code: "fn draft_state() -> String {\n    \
               std::fs::read_to_string(\"state.json\").unwrap_or_default()\n}\n",
        named: &["std::fs", "file"],
    },
];

/// A mistake in saving or packing a correct solution.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mishap {
    TwoVersions,
    CapitalLetter,
    OnlyMain,
    Utf16,
    OldEncoding,
    EmptyLibrary,
    CutOff,
}

pub(crate) const MISHAPS: &[Mishap] = &[
    Mishap::TwoVersions,
    Mishap::CapitalLetter,
    Mishap::OnlyMain,
    Mishap::Utf16,
    Mishap::OldEncoding,
    Mishap::EmptyLibrary,
    Mishap::CutOff,
];

impl Mishap {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::TwoVersions => "two versions",
            Self::CapitalLetter => "Lib.rs with a capital letter",
            Self::OnlyMain => "only a main.rs",
            Self::Utf16 => "saved as UTF-16",
            Self::OldEncoding => "saved as Latin-1",
            Self::EmptyLibrary => "an empty lib.rs",
            Self::CutOff => "an archive that was cut off",
        }
    }

    /// Applies the mishap to `files`. Returns the required packing and the expected result.
    pub(crate) fn apply(self, files: &mut RawFiles, random: &mut Random) -> (Wrapping, Answer) {
        let unusable = |words| Answer::stops_at(Outcome::Unusable, words);
        let library = files.remove(LIBRARY).unwrap_or_default();
        let text = String::from_utf8_lossy(&library).into_owned();
        let mut put = |path: &str, bytes: Vec<u8>| drop(files.insert(path.to_owned(), bytes));
        match self {
            Self::TwoVersions => {
                put(LIBRARY, library);
                let mut earlier = files.clone();
                let note = format!("\n// Still to do: section {}.\n", 2 + random.below(4));
                let bytes = earlier.get_mut(LIBRARY).expect("it was put there");
                bytes.extend(note.into_bytes());
                let names = vec!["v1".to_owned(), "v2".to_owned()];
                (Wrapping::Beside(earlier), Answer::Question { names })
            }
            // The grader accepts a lone source file under any name, so these two cases need a
            // folder.
            Self::CapitalLetter => {
                put("src/Lib.rs", library);
                (Wrapping::Named, unusable(&["Lib.rs"]))
            }
            Self::OnlyMain => {
                // Keep only the comment with the student's name.
                let line = text.lines().find(|line| line.starts_with("// "));
                let main = format!("{}\n\nfn main() {{}}\n", line.unwrap_or_default());
                files.retain(|path, _| !path.starts_with("src/"));
                files.insert("src/main.rs".to_owned(), main.into_bytes());
                (Wrapping::Named, unusable(&["main.rs"]))
            }
            Self::Utf16 => {
                let units = format!("\u{feff}{text}");
                put(
                    LIBRARY,
                    units.encode_utf16().flat_map(u16::to_le_bytes).collect(),
                );
                (Wrapping::Any, unusable(&["UTF-16"]))
            }
            Self::OldEncoding => {
                let text = format!("{text}\n// Geprüft, läuft.\n");
                let byte = |letter| u8::try_from(u32::from(letter)).unwrap_or(b'?');
                put(LIBRARY, text.chars().map(byte).collect());
                (Wrapping::Any, unusable(&["not UTF-8"]))
            }
            Self::EmptyLibrary => {
                put(LIBRARY, Vec::new());
                (Wrapping::Any, unusable(&["is empty"]))
            }
            Self::CutOff => {
                put(LIBRARY, library);
                (Wrapping::CutOff, unusable(&["damaged", "cut off"]))
            }
        }
    }
}
