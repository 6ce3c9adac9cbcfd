//! The private file with a class's seeds. No message quotes a seed, because the output may end up in a
//! shared log.

use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::{SetupError, document};

const HEADER: &str = "\
# The seed for the tests' random inputs. Keep this file secret, and back it up with the gradebook.
# An exercise can have its own under [exercises], where \"\" means the published inputs.
";

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Seeds {
    /// The seed of every exercise that has none of its own.
    seed: Option<String>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    exercises: BTreeMap<String, String>,
    #[serde(skip)]
    pub(super) is_changed: bool,
}

impl Seeds {
    pub(super) const NAME: &str = "seed.toml";

    /// Reads the file at `path`, which need not exist.
    pub(super) fn read(path: &Path) -> Result<Self, SetupError> {
        let invalid = |fault: String| SetupError::Seeds {
            path: path.to_owned(),
            fault,
        };
        if path.symlink_metadata().is_err() {
            return Ok(Self::default());
        }
        verdict::private::restrict(path);
        let text = formats::text::read(path).map_err(|error| invalid(error.to_string()))?;
        toml::from_str(&text)
            .map_err(|_| invalid("it needs a line such as `seed = \"TEXT\"`".to_owned()))
    }

    /// Returns whether the file says which inputs an exercise gets.
    pub(super) fn decides(&self, exercise: &str) -> bool {
        self.seed.is_some() || self.exercises.contains_key(exercise)
    }

    /// Returns an exercise's private seed, if it has one.
    pub(super) fn of(&self, exercise: &str) -> Option<&str> {
        let seed = self.exercises.get(exercise).or(self.seed.as_ref())?;
        (!seed.is_empty()).then_some(seed)
    }

    /// Makes `seed` that of all exercises, except for those that `keep` another one, or none.
    pub(super) fn set(
        &mut self,
        seed: &str,
        keep: impl IntoIterator<Item = (String, Option<String>)>,
    ) {
        let kept = keep
            .into_iter()
            .map(|(name, own)| (name, own.unwrap_or_default()));
        let exercises = kept.filter(|(_, own)| own != seed).collect();
        self.is_changed |= self.seed.as_deref() != Some(seed) || self.exercises != exercises;
        self.seed = Some(seed.to_owned());
        self.exercises = exercises;
    }

    /// Saves any changes to the file at `path`, and says so.
    pub(super) fn save(&mut self, path: &Path) -> Result<Option<String>, SetupError> {
        if !self.is_changed {
            return Ok(None);
        }
        let text = toml::to_string(self).expect("seeds are TOML");
        document::replace(path, &format!("{HEADER}{text}"))?;
        self.is_changed = false;
        Ok(Some(format!(
            "Wrote the seed into {}; keep that file secret",
            path.display()
        )))
    }
}
