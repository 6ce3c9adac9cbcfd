//! Describes which of the instructor's settings an exercise's results come from. This is never applied
//! as a setting. It only shows whether the results still fit `class.toml`.

use formats::version::Version;
use source::Files;
use verdict::grade::digest_of;

/// What an instructor has chosen for the tests of an exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct GradedWith {
    /// The version of the exercise.
    pub version: Version,
    /// A digest of the instructor's own spec and tests, if there are any.
    pub files: Option<String>,
    /// The private seed, if there is one.
    pub seed: Option<String>,
}

impl GradedWith {
    /// Returns the value of [`files`](Self::files) for an exercise's part of an overlay.
    pub fn digest(files: &Files) -> Option<String> {
        // A spec can be `NAME.json` or `NAME/spec.json`.
        let files = files.iter().map(|(path, text)| {
            let name = if path.ends_with(".json") {
                "spec"
            } else {
                path
            };
            (name.to_owned(), text.clone())
        });
        let files: Files = files.collect();
        (!files.is_empty()).then(|| digest_of(&files))
    }
}
