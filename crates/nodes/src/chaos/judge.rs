//! Checks the clients' record for availability, linearizability and lost writes.

use std::fmt;

use chaos_framework::{LinearizabilityChecker, RegisterModel, Verdict};
use http::Method;
use serde_json::Value;
use tokio::time::{Duration, Instant, sleep};

use super::client::{Load, OPERATION_TIMEOUT, Outcome};

/// The share of operations that must be answered in time.
const MIN_AVAILABILITY: f64 = 0.999;
/// The longest acceptable time without a successful operation.
const MAX_INTERRUPTION: Duration = Duration::from_secs(2);
/// How long the nodes may take to converge once all faults have ended.
const AGREEMENT_TIMEOUT: Duration = Duration::from_secs(10);

/// The result of checking one guarantee.
#[derive(Debug, Clone)]
pub struct Finding {
    /// The name of the guarantee.
    pub what: &'static str,
    /// What was observed, and the limit if there is one.
    pub seen: String,
    /// Whether the guarantee held, or `None` if it could not be checked.
    pub kept: Option<bool>,
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let verdict = match self.kept {
            Some(true) => "ok",
            Some(false) => "BROKEN",
            None => "?",
        };
        write!(f, "{:<17} {verdict:<7} {}", self.what, self.seen)
    }
}

/// The results of all checks of a run.
#[derive(Debug, Clone)]
pub struct Judgement {
    /// One finding for each guarantee.
    pub findings: Vec<Finding>,
}

impl Judgement {
    /// Whether every guarantee that could be checked has held.
    #[must_use]
    pub fn holds(&self) -> bool {
        self.findings
            .iter()
            .all(|finding| finding.kept != Some(false))
    }

    /// Whether every guarantee could be checked.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        self.findings.iter().all(|finding| finding.kept.is_some())
    }

    /// Checks the operations in `load`. All nodes must be running again. `outages` are the periods
    /// without a majority, which do not count against availability.
    pub async fn of(load: &Load, outages: &[(Instant, Instant)]) -> Self {
        let outcomes: Vec<Outcome> = load
            .outcomes()
            .into_iter()
            .filter(|it| {
                outages
                    .iter()
                    .all(|(from, until)| it.until < *from || it.from > *until)
            })
            .collect();
        let findings = vec![
            availability(&outcomes),
            interruption(&outcomes, outages),
            consistency(load),
            agreement(load).await,
        ];
        Self { findings }
    }
}

fn availability(outcomes: &[Outcome]) -> Finding {
    let answered = outcomes.iter().filter(|it| it.answered).count();
    let share = answered as f64 / outcomes.len().max(1) as f64;
    Finding {
        what: "availability",
        seen: format!(
            "{:.2} % of {} operations, limit {} %",
            share * 100.0,
            outcomes.len(),
            MIN_AVAILABILITY * 100.0
        ),
        kept: Some(share > MIN_AVAILABILITY && answered > 0),
    }
}

fn interruption(outcomes: &[Outcome], outages: &[(Instant, Instant)]) -> Finding {
    let mut ends: Vec<Instant> = outcomes
        .iter()
        .filter(|it| it.answered)
        .map(|it| it.until)
        .collect();
    // Split the gaps at both ends of each outage, so that only time with a majority counts.
    ends.extend(outages.iter().flat_map(|(from, until)| [*from, *until]));
    ends.sort();
    let is_outage = |pair: &[Instant]| {
        outages
            .iter()
            .any(|(from, until)| pair[0] >= *from && pair[1] <= *until)
    };
    let gaps = ends
        .windows(2)
        .filter(|pair| !is_outage(pair))
        .map(|pair| pair[1] - pair[0]);
    let longest = gaps.max().unwrap_or(OPERATION_TIMEOUT);
    Finding {
        what: "max interruption",
        seen: format!(
            "{:.2} s, limit {} s",
            longest.as_secs_f64(),
            MAX_INTERRUPTION.as_secs()
        ),
        kept: Some(longest < MAX_INTERRUPTION),
    }
}

fn consistency(load: &Load) -> Finding {
    let what = "consistency";
    let Some(history) = load.history() else {
        let seen = "finish `chaos-framework`: it judges histories".to_owned();
        return Finding {
            what,
            seen,
            kept: None,
        };
    };
    let checker = LinearizabilityChecker::new(RegisterModel { initial: 1 });
    let (seen, kept) = match checker.check(history) {
        Verdict::Linearizable => (
            "all prices read are explained by one order".to_owned(),
            Some(true),
        ),
        Verdict::Violation { explanation, .. } => (explanation, Some(false)),
        Verdict::Unknown => ("too many operations at once".to_owned(), None),
    };
    Finding { what, seen, kept }
}

/// Waits for all nodes to list the same products, including every acknowledged one.
async fn agreement(load: &Load) -> Finding {
    let created = load.created();
    let start = Instant::now();
    let mut seen = String::new();
    let mut kept = false;
    while !kept && start.elapsed() < AGREEMENT_TIMEOUT {
        let mut lists = Vec::new();
        for node in 0..load.nodes() {
            lists.push(
                load.ask(node, Method::GET, "/api/products", None, &Value::Null)
                    .await,
            );
        }

        // If all lists are equal, it is enough to look for lost products in the first.
        let ids: Vec<&str> = lists[0]
            .1
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|it| it["id"].as_str())
            .collect();
        let known: std::collections::BTreeSet<&str> = ids.iter().copied().collect();
        let lost = created.iter().find(|(id, _)| !known.contains(id.as_str()));
        let equal = lists.iter().all(|list| list.0 == 200 && *list == lists[0]);
        (seen, kept) = match (equal, lost) {
            (false, _) => (
                format!(
                    "the nodes still differ after {} s",
                    AGREEMENT_TIMEOUT.as_secs()
                ),
                false,
            ),
            (true, Some((id, name))) => {
                (format!("`{name}` ({id}) was created, and is gone"), false)
            }
            (true, None) => (
                format!("{} products, the same at {} nodes", ids.len(), lists.len()),
                true,
            ),
        };
        if !kept {
            sleep(Duration::from_millis(100)).await;
        }
    }
    Finding {
        what: "nothing lost",
        seen,
        kept: Some(kept),
    }
}
