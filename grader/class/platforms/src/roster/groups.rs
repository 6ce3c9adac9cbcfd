//! Looks up groups by name, allowing for the characters that platforms drop from paths.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::columns::simplify;
use crate::names::normalize;

/// The members of all groups.
#[derive(Debug, Default)]
pub(super) struct Groups {
    /// The members' indices in the roster. The outer key has only the letters and digits of the
    /// name, which every platform keeps. The inner key is the full name, because `Team 1-2` and
    /// `Team 12` are different groups.
    members: HashMap<String, BTreeMap<String, BTreeSet<usize>>>,
}

impl Groups {
    pub(super) fn add(&mut self, group: &str, member: usize) {
        let alike = self.members.entry(simplify(group)).or_default();
        alike.entry(normalize(group)).or_default().insert(member);
    }

    /// Checks whether any group's name reduces to these letters and digits.
    pub(super) fn has(&self, simplified: &str) -> bool {
        self.members.contains_key(simplified)
    }

    /// Returns the members of the group that a download calls `name`, unless that is ambiguous.
    pub(super) fn members(&self, name: &str) -> Option<&BTreeSet<usize>> {
        let alike = self.members.get(&simplify(name))?;
        let only = |mut found: Vec<_>| if found.len() == 1 { found.pop() } else { None };
        only(alike.values().collect()).or_else(|| {
            let same = alike
                .iter()
                .filter(|(group, _)| moodle_spelling(group) == moodle_spelling(name));
            only(same.map(|(_, members)| members).collect())
        })
    }
}

/// Normalises a name as Moodle does for a path, dropping some punctuation and turning underscores
/// into spaces.
fn moodle_spelling(name: &str) -> String {
    let kept = normalize(name).replace(['&', '<', '>', '"', '`', '|', '\'', ':', '\\', '/'], "");
    let words = kept.split(|letter: char| letter == '_' || letter.is_whitespace());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    words.join(" ").to_lowercase()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::Groups;

    #[test]
    fn groups_of_similar_names_stay_apart() {
        let mut groups = Groups::default();
        for (member, group) in ["Team_12", "Team 1-2", "Füchse", "Team_12"]
            .iter()
            .enumerate()
        {
            groups.add(group, member);
        }
        let members = |name| groups.members(name).cloned();
        assert_eq!(members("Team 12"), Some(BTreeSet::from([0, 3])));
        assert_eq!(members("Team 1-2"), Some(BTreeSet::from([1])));
        // Canvas drops all punctuation, so `team12` could be either team.
        assert_eq!(members("team12"), None);
        assert_eq!(members("A 12"), None);
        assert_eq!(members("fu\u{308}chse"), Some(BTreeSet::from([2])));
    }
}
