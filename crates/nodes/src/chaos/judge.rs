//! Checks the clients' record for availability, linearizability and lost writes.

#[cfg(test)]
mod tests;

use std::fmt;

use futures_util::future::join_all;
use serde::Deserialize;
use testbed::sim::EventsVerdict;
use tokio::time::{Duration, Instant, sleep};
use uuid::Uuid;

use super::call::Call;
use super::client::{Load, OPERATION_TIMEOUT, Outcome};
use super::history::Operation;
use super::ledger::{Product, Status};

/// The share of operations that must be answered in time.
const MIN_AVAILABILITY: f64 = 0.999;
/// The longest acceptable time without a successful operation.
const MAX_INTERRUPTION: Duration = Duration::from_secs(2);
/// How long the nodes may take to converge, and to accept writes, once all faults have ended.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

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

    /// Checks the operations in `load` and the final state, and then creates one more product at
    /// each node. The clients must have stopped, and all nodes must be running again. `outages` are
    /// the periods without a majority, which do not count against availability.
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

        // These two add to the record, so they come before the check of consistency.
        let final_state = final_state(load).await;
        let accepted = join_all((0..load.nodes()).map(|node| accepts_a_write(load, node))).await;

        let mut availability = availability(&outcomes);
        if let Some(node) = accepted.iter().position(|accepted| !accepted) {
            availability.kept = Some(false);
            availability.seen += &format!("; node {} accepts no write after the run", node + 1);
        }
        let mut findings = vec![
            availability,
            interruption(&outcomes, outages),
            consistency(load),
            Finding {
                what: "nothing lost",
                kept: Some(final_state.is_ok()),
                seen: final_state.unwrap_or_else(|problem| problem),
            },
        ];
        if load.state().faults == Some(0) {
            findings.push(Finding {
                what: "fault tolerance",
                seen: "no fault was injected; use a --duration of at least 10s".to_owned(),
                kept: None,
            });
        }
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
    // The time before the first success and after the last one counts too.
    ends.extend(outcomes.iter().map(|it| it.from).min());
    ends.extend(outcomes.iter().map(|it| it.until).max());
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
    let state = load.state();
    if let Some(first) = &state.first_wrong_response {
        let seen = format!("{first} (wrong responses: {})", state.wrong_responses);
        return Finding {
            what,
            seen,
            kept: Some(false),
        };
    }
    let (seen, kept) = match state.history.check() {
        EventsVerdict::Linearizable => (
            "all prices read are explained by one order".to_owned(),
            Some(true),
        ),
        EventsVerdict::Violation(timeline) => (timeline.trim_end().to_owned(), Some(false)),
        EventsVerdict::Undecided => ("too many operations at once".to_owned(), None),
    };
    Finding { what, seen, kept }
}

/// Creates a product at `node`. Few of the clients' requests for new products meet a fault and are
/// repeated, so this one is repeated on purpose.
async fn accepts_a_write(load: &Load, node: usize) -> bool {
    let call = Call::create(Uuid::new_v4());
    let attempts = async {
        let start = Instant::now();
        while start.elapsed() < RECOVERY_TIMEOUT {
            if let Ok(product) = load.attempt(node, &call).await {
                return Ok(product);
            }
            sleep(POLL_INTERVAL).await;
        }
        Err(Status::Unknown)
    };
    let is_accepted = load.record(node, &call, attempts).await.is_ok();
    let _ = load.attempt((node + 1) % load.nodes(), &call).await;
    is_accepted
}

/// Why the nodes' lists of products are not acceptable.
enum ListError {
    /// A node may still be starting or catching up.
    NotYet(String),
    Wrong(String),
}

/// Waits for all nodes to list exactly what the clients have written, and describes the result.
async fn final_state(load: &Load) -> Result<String, String> {
    let start = Instant::now();
    loop {
        match compare_lists(load).await {
            Ok(count) => {
                return Ok(format!(
                    "{count} products, the same at {} nodes",
                    load.nodes()
                ));
            }
            Err(ListError::Wrong(problem)) => return Err(problem),
            Err(ListError::NotYet(problem)) if start.elapsed() >= RECOVERY_TIMEOUT => {
                return Err(format!("after {} s, {problem}", RECOVERY_TIMEOUT.as_secs()));
            }
            Err(ListError::NotYet(_)) => sleep(POLL_INTERVAL).await,
        }
    }
}

/// Compares a strong and a plain read at every node, and returns the number of products.
async fn compare_lists(load: &Load) -> Result<usize, ListError> {
    let mut lists = Vec::new();
    let mut products = Vec::new();
    for (path, is_strong) in [
        ("/api/products?consistency=strong", true),
        ("/api/products", false),
    ] {
        for node in 0..load.nodes() {
            let asked = Instant::now();
            let (status, list) = load.get(node, path).await;
            let read = format!("GET {path} at node {}", node + 1);
            products = match (status, Vec::<Product>::deserialize(&list)) {
                (200, Ok(products)) => products,
                (0, _) => return Err(ListError::NotYet(format!("node {} is down", node + 1))),
                (503 | 504, _) => return Err(ListError::NotYet(format!("{read} gets {status}"))),
                _ => {
                    return Err(ListError::Wrong(format!(
                        "{read} gets {status}, and no list of products"
                    )));
                }
            };
            if let Err(problem) = load.state().ledger.check_list(&products, asked) {
                let error = if is_strong {
                    ListError::Wrong
                } else {
                    ListError::NotYet
                };
                return Err(error(format!("{problem} ({read})")));
            }
            lists.push(list);
        }
    }
    if lists.iter().any(|list| *list != lists[0]) {
        return Err(ListError::NotYet("the nodes still differ".to_owned()));
    }

    // The final prices must also fit the order that the clients' reads have established.
    let created = load.created();
    let history = &mut load.state().history;
    for product in products.iter().filter(|it| created.contains_key(&it.id)) {
        let read = Operation {
            product: product.id.clone(),
            new_price: None,
        };
        let id = history.begin(0, read);
        history.finish(id, product.price as u64);
    }
    Ok(products.len())
}
