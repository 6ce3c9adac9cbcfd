//! Writes and reads the text of [`Finding::Broken`]. Recordings and exams store the guarantee and
//! the details as a single string, so its wording must not change.

use super::Finding;

const SEPARATOR: &str = ". Here, ";

impl Finding {
    /// Creates the finding that `guarantee` is broken. The `details` say how, without a full stop.
    #[doc(hidden)]
    #[must_use]
    pub fn broken(guarantee: &str, details: &str) -> Self {
        Self::Broken(format!("{guarantee}{SEPARATOR}{details}."))
    }

    /// Returns the name of the broken guarantee, if the finding is about one.
    #[doc(hidden)]
    #[must_use]
    pub fn guarantee(&self) -> Option<&str> {
        self.guarantee_and_details().map(|(guarantee, _)| guarantee)
    }

    /// Returns the values that were passed to [`Finding::broken`].
    #[doc(hidden)]
    #[must_use]
    pub fn guarantee_and_details(&self) -> Option<(&str, &str)> {
        match self {
            Self::Broken(text) => text.strip_suffix('.')?.split_once(SEPARATOR),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Finding;

    #[test]
    fn a_broken_guarantee_is_read_back_from_its_stored_text() {
        let stored = "a term has one leader. Here, term 2 has two.";
        let finding = Finding::broken("a term has one leader", "term 2 has two");
        assert_eq!(finding, Finding::Broken(stored.to_owned()));
        assert_eq!(
            finding.guarantee_and_details(),
            Some(("a term has one leader", "term 2 has two"))
        );
        assert_eq!(Finding::Unmet(stored.to_owned()).guarantee(), None);
    }
}
