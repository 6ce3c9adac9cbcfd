//! Decides which repository counts for a student who has several.

use std::collections::BTreeSet;

use super::Roster;
use super::lookup::Lookup;
use crate::download::HandIn;

/// Why a repository is not graded, although its name points to a student.
pub(super) enum Doubtful {
    /// The roster names another repository, which is in the download.
    Abandoned(String),
    /// Only the instructor can tell which repository counts.
    Undecided {
        owners: BTreeSet<usize>,
        why: String,
    },
}

/// What a download shows about its students' repositories. Students are roster positions.
pub(super) struct Repositories<'a> {
    roster: &'a Roster,
    lookup: &'a Lookup<'a>,
    /// The students for whom the roster names a folder or repository that is in the download.
    settled: BTreeSet<usize>,
    /// The students who seem to have a numbered repository, such as `hw1-ada-1`.
    numbered: BTreeSet<usize>,
}

impl<'a> Repositories<'a> {
    pub(super) fn new(roster: &'a Roster, lookup: &'a Lookup<'a>, submissions: &[HandIn]) -> Self {
        let stated = submissions.iter().filter_map(|it| lookup.stated_owners(it));
        let numbered = submissions.iter().filter(|it| lookup.members(it).is_err());
        Self {
            roster,
            lookup,
            settled: stated.flatten().copied().collect(),
            numbered: numbered
                .flat_map(|it| lookup.owners_without_number(it))
                .collect(),
        }
    }

    /// Returns why `submission` must not be graded, unless it is the one that counts.
    pub(super) fn judge(&self, submission: &HandIn) -> Option<Doubtful> {
        if self.lookup.stated_owners(submission).is_some() {
            return None;
        }
        let owners = match self.lookup.members(submission) {
            Ok((owners, _)) => owners,
            Err(_) => self.lookup.owners_without_number(submission),
        };
        let stated = owners.iter().find_map(|&at| {
            let owner = &self.roster.people[at];
            Some((at, &owner.person.name, owner.repository.as_ref()?))
        });

        let ending = format!("-{}", submission.stem().to_lowercase());
        let why = match stated {
            Some((at, name, repository)) if self.settled.contains(&at) => {
                let why = format!("is not the repository of {name}, which is `{repository}`");
                return Some(Doubtful::Abandoned(why));
            }
            // The instructor has cloned it into a folder without the assignment's prefix.
            Some((.., repository)) if repository.to_lowercase().ends_with(&ending) => return None,
            Some((_, name, repository)) => format!(
                "the roster says that the repository of {name} is `{repository}`, which is not in \
                 the download; add it, or use the roster of this assignment"
            ),
            None if owners.is_disjoint(&self.numbered) => return None,
            None => "this student seems to have a second repository, with a number after its \
                     name; name the right one in a column `repository` of the roster, or leave \
                     the other out"
                .to_owned(),
        };
        Some(Doubtful::Undecided { owners, why })
    }
}
