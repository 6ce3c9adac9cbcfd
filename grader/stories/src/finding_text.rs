//! Writes and reads the text of a broken guarantee. Recordings and exams store the guarantee and
//! the details as a single string, so that is the form in which a [`Finding`] carries them.

use spacetime::story::Finding;
use testbed::Broken;

use crate::words::{Vocabulary, shorten};

const SEPARATOR: &str = ". Here, ";

pub(crate) fn finding_of(broken: &Broken) -> Finding {
    let details = shorten(broken.message().to_owned());
    Finding::Broken(format!("{}{SEPARATOR}{details}.", broken.rule()))
}

impl Vocabulary {
    /// Returns a finding as the page shows it. For a broken guarantee, the harm comes first.
    pub(crate) fn verdict(&self, finding: &Finding) -> String {
        if let Finding::Broken(text) = finding
            && let Some((guarantee, details)) = text.split_once(SEPARATOR)
            && let Some((_, harm)) = self.harms.iter().find(|(name, _)| *name == guarantee)
        {
            format!("{harm} In this run, {details} This breaks the guarantee that {guarantee}.")
        } else {
            finding.to_string()
        }
    }
}
