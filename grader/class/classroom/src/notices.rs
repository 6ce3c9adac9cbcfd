//! Finds the submissions that deserve a look although their points are not in doubt. The terminal
//! and the overview both list these.

use verdict::score::{Outcome, Status, Verdict};

use crate::results::{Entry, Standings};

/// The submissions that have one thing in common.
pub(crate) struct Notice<'a> {
    pub(crate) heading: &'static str,
    /// What this means for the instructor, for an output that has the room.
    pub(crate) advice: &'static str,
    /// Each submission's exercise and entry, with any particulars.
    pub(crate) submissions: Vec<(&'a Standings, &'a Entry, String)>,
}

/// Returns the notices about the attempts that count. Some may have no submissions.
pub(crate) fn find<'a>(standings: &[&'a Standings]) -> [Notice<'a>; 6] {
    let notice = |heading, advice, describe: &dyn Fn(&Verdict) -> Option<String>| {
        let mut submissions = Vec::new();
        for &results in standings {
            for (entry, standing) in results.submitted() {
                let text = describe(&standing.attempt.verdict);
                submissions.extend(text.map(|text| (results, entry, text)));
            }
        }
        Notice {
            heading,
            advice,
            submissions,
        }
    };
    [
        notice(
            "nothing gradable found",
            "The submission has no library that can be graded. This is often easy to fix.",
            &|it| (it.outcome == Outcome::Unusable).then(|| first_finding(it)),
        ),
        notice(
            "refused by the policy",
            "The sources break the rules for submissions, on purpose or by mistake.",
            &|it| (it.outcome == Outcome::Refused).then(|| first_finding(it)),
        ),
        notice(
            "forged results",
            "A control test that can never pass was reported as passed. Talk to the student.",
            &|it| (it.outcome == Outcome::Forged).then(|| first_finding(it)),
        ),
        notice(
            "contract broken",
            "An item of the handout's prototype is missing or changed. This is often easy to fix.",
            &|it| (it.outcome == Outcome::ContractBroken).then(String::new),
        ),
        notice("does not compile", "No test could run.", &|it| {
            (it.outcome == Outcome::DoesNotCompile).then(String::new)
        }),
        notice(
            "tests that timed out",
            "To run a student's tests again, add `--retest STUDENT`.",
            &|it| has_timed_out(it).then(|| "the code may have an endless loop".to_owned()),
        ),
    ]
}

fn first_finding(verdict: &Verdict) -> String {
    let first = verdict.findings.first().map(|finding| &finding.message);
    first.unwrap_or(&verdict.summary).clone()
}

fn has_timed_out(verdict: &Verdict) -> bool {
    let mut tests = verdict.criteria.iter().flat_map(|row| &row.tests);
    tests.any(|test| test.status == Status::TimedOut)
}
