//! Matches the repositories of a download with the log of their pushes, and with their students.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::path::PathBuf;
use std::sync::Arc;

use super::decisions::{self, Counts, Decision};
use super::error::DownloadError;
use super::history::{History, Source};
use super::item::Item;
use super::push_log::{self, BRANCHES, Logged, key};
use super::repository::{self, Repository};
use super::{HandIn, LeftAside, Options, naming};
use crate::person::Person;

/// Where a class's pushes are logged, and which of them are graded.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PushLog {
    /// The table, which has a row for each push.
    pub path: PathBuf,
    /// The branch that is graded.
    pub branch: String,
    /// The instructor's exceptions.
    pub decisions: Vec<Decision>,
}

impl PushLog {
    /// Returns whether the instructor has left out the repository with this name.
    pub fn leaves_out(&self, name: &str) -> bool {
        let name = key(name);
        let mut decisions = self.decisions.iter();
        decisions.any(|it| it.is_about_repository() && it.repository == name)
    }

    /// Returns whether new pushes to this `branch` of a `repository` are attempts.
    pub fn grades(&self, repository: &str, branch: &str) -> bool {
        branch == self.branch
            || decisions::about(&self.decisions_on(repository), branch, "") == Some(Counts::Yes)
    }

    fn decisions_on(&self, name: &str) -> Vec<Decision> {
        let name = key(name);
        let own = self.decisions.iter().filter(|it| it.repository == name);
        own.filter(|it| !it.is_about_repository())
            .cloned()
            .collect()
    }
}

/// The logged repositories whose names lack the prefix. Work may have gone there by mistake.
#[derive(Debug, Clone, Default)]
pub struct OtherRepositories {
    /// For each of them, an empty submission that has it as its other repository.
    submissions: Vec<HandIn>,
    prefix: String,
    decisions: Vec<Decision>,
}

type Gathered = (Vec<HandIn>, Vec<LeftAside>);

/// Calls `gather` to make submissions of the `items`, and gives each repository its history. A
/// repository that only the log knows becomes a submission too, so that its absence is noticed.
pub(super) fn gather_with(
    log: &PushLog,
    items: &[Item],
    options: &Options,
    gather: impl Fn(&[Item]) -> Result<Gathered, DownloadError>,
) -> Result<(Gathered, OtherRepositories), DownloadError> {
    repository::check_git()?;
    let logged = push_log::read(&log.path)?;
    let present: HashMap<String, &Item> = items.iter().map(|it| (key(&it.name), it)).collect();
    let prefix = options.prefix.as_deref().unwrap_or_default();
    let names = logged.pushes.keys().filter(|name| !log.leaves_out(name));
    let (own, others): (Vec<_>, Vec<_>) =
        names.partition(|name| naming::without_prefix(name, prefix).is_some());

    let mut wanted = items.to_vec();
    wanted.retain(|item| !log.leaves_out(&item.name));
    let absent = own.iter().filter(|name| !present.contains_key(**name));
    wanted.extend(absent.map(|name| Item::named(name)));
    let (mut submissions, mut left_aside) = gather(&wanted)?;

    let source = |label: &str| Source {
        label: label.to_owned(),
        repository: present
            .get(&key(label))
            .and_then(|it| Repository::at(it.path()?)),
        pushes: logged.pushes.get(&key(label)).cloned().unwrap_or_default(),
    };
    let outsiders = Arc::new(find_outsiders(&logged, prefix, options));
    let history = |own: Source, others| {
        let name = key(&own.label);
        History {
            branch: format!("{BRANCHES}{}", log.branch),
            decisions: log.decisions_on(&name),
            outsiders: Arc::clone(&outsiders),
            damaged_line: logged.damaged.get(&name).copied(),
            own,
            others,
        }
    };
    for submission in &mut submissions {
        let own = source(&submission.label);
        // Anything else, such as work that arrived by email, is an ordinary submission.
        if own.repository.is_some() || !own.pushes.is_empty() {
            let history = history(own, Vec::new());
            submission.handed_in_at = history.graded().next_back().map(|push| push.time);
            submission.history = Some(history);
        }
    }
    let empty = submissions.extract_if(.., |it| it.history.as_ref().is_some_and(History::is_empty));
    left_aside.extend(empty.map(|submission| LeftAside {
        path: submission.label,
        why: "is an empty repository".to_owned(),
    }));

    let stand_ins: Vec<Item> = others
        .iter()
        .map(|it| Item::named(&format!("{prefix}{it}")))
        .collect();
    let (mut stand_ins, _) = gather(&stand_ins)?;
    for stand_in in &mut stand_ins {
        // Each submission is unpacked into a folder with its number.
        stand_in.content.number += wanted.len();
        let other = source(&stand_in.label[prefix.len()..]);
        stand_in.history = Some(history(Source::default(), vec![other]));
    }

    // Left out, a repository is still named, and so is a decision that is about none.
    for decision in &log.decisions {
        let name = &decision.repository;
        let is_known = present.contains_key(name) || logged.pushes.contains_key(name);
        let why = match naming::without_prefix(name, prefix) {
            _ if !decision.is_about_repository() && (is_known || !others.is_empty()) => continue,
            _ if !is_known => "is under [git.counts], but there is no such repository",
            Some(_) => "is left out under [git.counts]",
            None => continue,
        };
        left_aside.push(LeftAside {
            path: decision.name.clone(),
            why: why.to_owned(),
        });
    }
    let others = OtherRepositories {
        submissions: stand_ins,
        prefix: prefix.to_owned(),
        decisions: log.decisions.clone(),
    };
    Ok(((submissions, left_aside), others))
}

/// Finds the accounts that are no student's, although they have pushed to a repository to which a
/// student has pushed too. Without that, the server may simply know the students by other names.
fn find_outsiders(logged: &Logged, prefix: &str, options: &Options) -> BTreeSet<String> {
    let ids = options.students.iter().flat_map(|student| &student.ids);
    let mut students: BTreeSet<String> = ids.map(|id| id.text.to_lowercase()).collect();
    let names = logged.pushes.keys();
    students.extend(names.filter_map(|it| Some(naming::without_prefix(it, prefix)?.to_owned())));

    let mut outsiders = BTreeSet::new();
    for pushes in logged.pushes.values() {
        let accounts = pushes.iter().filter_map(|push| push.by.as_ref());
        let (known, unknown): (Vec<_>, Vec<_>) = accounts.partition(|it| students.contains(*it));
        if !known.is_empty() {
            outsiders.extend(unknown.into_iter().cloned());
        }
    }
    outsiders
}

impl OtherRepositories {
    /// Adds each repository to the `submissions` of the students or the team that its name ends in. Those
    /// who are `missing`, each with their group, get a submission that has nothing else.
    pub(crate) fn assign(
        self,
        submissions: &mut Vec<HandIn>,
        missing: &[(&Person, Option<&String>)],
    ) {
        if self.submissions.is_empty() {
            return;
        }
        let mut submitted: HashMap<String, usize> = HashMap::new();
        for (index, submission) in submissions.iter().enumerate() {
            let ids = submission.members.iter().flat_map(|member| &member.ids);
            let names = ids.map(|id| &id.text).chain(&submission.group);
            submitted.extend(names.map(|name| (name.to_lowercase(), index)));
        }
        let mut absent: BTreeMap<String, Vec<&Person>> = BTreeMap::new();
        for &(person, group) in missing {
            let names = person.ids.iter().map(|id| &id.text).chain(group);
            for name in names
                .map(|name| name.to_lowercase())
                .collect::<BTreeSet<_>>()
            {
                absent.entry(name).or_default().push(person);
            }
        }

        for mut stand_in in self.submissions {
            let name = stand_in.label[self.prefix.len()..].to_owned();
            let mut endings = name
                .match_indices(['-', '_'])
                .map(|(at, _)| &name[at + 1..]);
            let owner = endings.find(|it| submitted.contains_key(*it) || absent.contains_key(*it));
            let (Some(owner), Some(history)) = (owner, &mut stand_in.history) else {
                continue;
            };
            if let Some(&index) = submitted.get(owner) {
                if let Some(own) = &mut submissions[index].history {
                    own.others.append(&mut history.others);
                }
                continue;
            }

            stand_in.label = format!("{}{owner}", self.prefix);
            stand_in.members = absent[owner].iter().copied().cloned().collect();
            history.own.label.clone_from(&stand_in.label);
            history.decisions = self.decisions.clone();
            history
                .decisions
                .retain(|it| it.repository == key(&stand_in.label) && !it.is_about_repository());
            submitted.insert(owner.to_owned(), submissions.len());
            submissions.push(stand_in);
        }
    }
}
