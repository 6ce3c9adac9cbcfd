//! Reports a follower's requests and state to a comparison, each with the rule that a difference
//! would break.

use testbed::View;

use super::script::{Answer, Records, Request, Wanted};
use super::sides::{Progress, Samples};

const AT_ONCE: &str =
    "A follower must send its next request at once if the answer says `more`, and only then. (1.5)";
const POLL: &str = "If an answer leaves no change missing, the follower waits for \
    `follower_poll_interval`, which is 1 s here, before it asks again. (1.5)";
const BACKOFF: &str = "After a failed request, a follower waits 2 s before it asks again. Each \
    further failure in a row doubles the wait, up to 60 s. (1.5)";
const TIMEOUT: &str = "A request without an answer fails after 5 s, and only then does the wait \
    begin. The wait is 2 s after the first failure, and doubles with each further failure in a \
    row, up to 60 s. (1.5)";
const POSITION: &str = "A follower must ask for the changes after the last change that it has, \
    whether it got that change directly or in a snapshot. (1.4, 1.7)";
const SNAPSHOT: &str = "When the leader answers 410, the follower must request a snapshot. (1.4)";

const TIMEOUT_SECONDS: f64 = 5.0;

/// The time between two requests, and the rule that sets it.
struct Wait {
    seconds: f64,
    rule: &'static str,
}

/// Returns `None` before and after a snapshot, where the handout sets no time.
fn wait_between(previous: &Request, next: &Request) -> Option<Wait> {
    if previous.wanted == Wanted::Snapshot || next.wanted == Wanted::Snapshot {
        return None;
    }
    let seconds = (next.at - previous.at).as_secs_f64();
    let answered_after = match previous.answer {
        Answer::Nothing => f64::INFINITY,
        Answer::Late(seconds) => seconds as f64,
        _ => 0.0,
    };
    // A pause of 0 s, 1 s, or at least 2 s shows which rule the follower applied.
    let rule = match seconds - answered_after {
        _ if answered_after >= TIMEOUT_SECONDS => TIMEOUT,
        ..0.5 => AT_ONCE,
        ..1.5 => POLL,
        _ => BACKOFF,
    };
    Some(Wait { seconds, rule })
}

/// Reports what each request asks for, and how long after the previous one it arrived.
pub(super) fn report_requests<'a>(
    mut previous: Option<&'a Request>,
    requests: &'a [Request],
    view: &mut View,
) {
    // Reporting whether each request exists keeps both sides in step if one sends more.
    let is_sent =
        |number: usize| format!("whether the follower sends request {number} in this step");

    for (number, request) in (1..).zip(requests) {
        let wait = previous.and_then(|previous| wait_between(previous, request));
        let rule = match request.wanted {
            Wanted::Snapshot => SNAPSHOT,
            Wanted::Changes { .. } => POSITION,
        };
        let reason_to_send = wait.as_ref().map_or(rule, |wait| wait.rule);
        view.equal(is_sent(number), true, reason_to_send);

        let name = format!("the time from the previous request to request {number} of this step");
        match wait {
            Some(Wait { seconds, rule }) => view.text(name, format!("{seconds:.1} s"), rule),
            None => view.open(name),
        }

        let name = format!("what request {number} of this step asks for");
        view.text(name, request.wanted.to_string(), rule);
        previous = Some(request);
    }
    view.equal(is_sent(requests.len() + 1), false, AT_ONCE);
}

pub(super) fn report_orders(records: Records, view: &mut View) {
    let records: Vec<_> = records.into_keys().map(|(_, key)| key).collect();
    view.text(
        "the list of its orders",
        abbreviate(&records),
        "A follower must have the leader's records as of the last change or snapshot that it \
         applied. (1.3, 1.4)",
    );
}

/// Formats a list, leaving out its middle if it is long.
fn abbreviate(records: &[String]) -> String {
    match records {
        [first, .., last] if records.len() > 12 => {
            format!("{} records from {first} to {last}", records.len())
        }
        _ => records.join(", "),
    }
}

pub(super) fn report_lag(progress: &Progress, view: &mut View) {
    /// Somewhat more than one poll interval.
    const TOLERANCE_SECONDS: f64 = 1.5;

    let rule = if progress.is_healthy {
        "The lag is the age of the oldest change that the follower lacks, or 0 if it lacks none. \
         (1.6)"
    } else {
        "While the leader does not answer, the lag is the time since the leader's last answer. \
         (1.6)"
    };
    view.near("lag_seconds", progress.lag_seconds, TOLERANCE_SECONDS, rule);
}

pub(super) fn report_progress(progress: &Progress, view: &mut View) {
    let rule = "`changes_applied` must count each applied change exactly once, including those \
        before a restart. A snapshot adds nothing to it. (1.3)";
    view.equal("changes_applied", progress.changes_applied, rule);

    let rule = "`last_change_id` must be the id of the last change that the follower has. A change \
        that was included in a snapshot counts too. (1.2)";
    view.equal("last_change_id", &progress.last_change_id, rule);

    let rule = "`connected` must say whether the leader answered the last request. An error status \
        counts as an answer. (1.2)";
    view.equal("connected", progress.connected, rule);

    view.equal(
        "error_count",
        progress.error_count,
        "`error_count` must be the number of requests that have failed since the node started. \
         (1.2)",
    );
}

pub(super) fn report_health(progress: &Progress, view: &mut View) {
    let rule = "A follower is healthy only if it has received and applied the answer to its last \
        request. (1.2, 1.6)";
    view.equal("healthy", progress.is_healthy, rule);

    let rule = "After a failure, the `error` field of `ReplicationHealth` must hold the last \
        error. After a success, it must be `None`. (1.2)";
    view.equal(
        "whether health has an error",
        progress.error.is_some(),
        rule,
    );

    let rule = "`last_sync` must be the time at which the follower last applied an answer, or 0 if \
        it has not applied any. (1.2)";
    view.equal("whether last_sync is 0", progress.last_sync == 0, rule);
}

pub(super) fn report_error_kind(progress: &Progress, view: &mut View) {
    let error = progress.last_error.as_deref().unwrap_or("None");
    let mut words = error.split(|letter: char| !letter.is_alphabetic() && letter != '_');
    let kind = words.next().unwrap_or_default().to_owned();
    let rule = match kind.as_str() {
        "connection_error" => {
            "If a request gets no answer in time, `last_error` must begin with `connection_error`. \
             (1.5)"
        }
        "sync_failed" => {
            "If the leader's answer has an error status or cannot be parsed, `last_error` must \
             begin with `sync_failed`. (1.5)"
        }
        "apply_failed" => {
            "If the follower cannot apply the leader's answer, `last_error` must begin with \
             `apply_failed`. (1.5)"
        }
        _ => "`last_error` is `None` until a request has failed. (1.2)",
    };
    view.text("the first word of last_error", kind, rule);
}

pub(super) fn report_metrics(metrics: &Samples, view: &mut View) {
    let batches = "The histogram `batch_size` records the number of changes in each answer, but \
        leaves out answers without changes. (1.8)";
    let rules = [
        (
            "changes_applied_total",
            "`changes_applied_total` counts the changes that the follower has applied. (1.8)",
        ),
        (
            "follower_connected",
            "`follower_connected` is 1 if the leader answered the last request, and 0 if it did \
             not. (1.2, 1.8)",
        ),
        (
            "sync_errors_total",
            "`sync_errors_total` counts the follower's requests that have failed. (1.8)",
        ),
        ("batch_size_count", batches),
        ("batch_size_sum", batches),
    ];
    for (name, rule) in rules {
        view.text(
            format!("prkdb_replication_{name}"),
            metrics.text(name),
            rule,
        );
    }
}
