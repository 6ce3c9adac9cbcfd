// The rule that a report quotes when a replica differs from the reference. It is chosen from what
// the reference has done, so that it covers only the case at hand.

const SILENT: &str =
    "After a replica has asked for a new view, it takes no further part in the old view. (1.5)";
const SIGNATURE: &str = "A replica ignores a message whose signature is not valid. (1.4)";
const DIGEST: &str = "A vote counts only if it has the same digest as the pre-prepare. (1.4)";
const PROOF: &str = "A `ViewChange` counts only if it has a valid signature and proves everything \
                     that it reports. (1.5)";

/// Chooses the rule for one kind of answer. The flag says whether the reference has given such an
/// answer.
type Rule = fn(&Situation<'_>, bool) -> &'static str;

/// The kinds of answers, in the order in which they cause each other, with their names in a report
/// and their rules.
const KINDS: [(Kind, &str, Rule); 6] = [
    (
        Kind::ViewChange,
        "the replica's `ViewChange`",
        view_change_rule,
    ),
    (Kind::NewView, "the replica's `NewView`", new_view_rule),
    (
        Kind::PrePrepare,
        "the replica's `PrePrepare`",
        pre_prepare_rule,
    ),
    (Kind::Prepare, "the replica's prepares", prepare_rule),
    (Kind::Commit, "the replica's commits", commit_rule),
    (
        Kind::Committed,
        "the `true` results of `on_commit`",
        committed_rule,
    ),
];

/// A call, and the state of the replica before it.
struct Situation<'a> {
    call: &'a Call,
    view: u64,
    /// The latest view that the replica has asked for.
    asked: u64,
    is_primary: bool,
    quorum: usize,
    stable: u64,
    /// How many sequence numbers are committed without a gap after the last one that `execute` has
    /// returned.
    ready: usize,
}

impl<'a> Situation<'a> {
    fn new(side: &OneReplica, call: &'a Call) -> Self {
        let view = side.replica.view();
        let ready = (side.returned..u64::MAX).take_while(|seq| side.committed.contains(&(seq + 1)));
        Self {
            call,
            view,
            asked: side.asked,
            is_primary: side.primary_of(view) == side.id,
            quorum: quorum(side.total_nodes),
            stable: side.stable,
            ready: ready.count(),
        }
    }

    /// The reason why the replica must ignore the call's pre-prepare or votes, if there is one.
    fn reason_to_ignore(&self) -> Option<&'static str> {
        match *self.call {
            _ if self.asked > self.view => Some(SILENT),
            Call::PrePrepare {
                defect: Defect::Digest,
                ..
            } => Some(
                "A backup ignores a pre-prepare whose digest does not match its request. (1.4)",
            ),
            Call::PrePrepare { defect, .. }
            | Call::Prepares { defect, .. }
            | Call::Commits { defect, .. } => match defect {
                Defect::Signature => Some(SIGNATURE),
                Defect::Digest => Some(DIGEST),
                Defect::None => None,
            },
            _ => None,
        }
    }

    fn has_invalid_view_changes(&self) -> bool {
        match *self.call {
            Call::ViewChanges {
                is_signed,
                is_short,
                ..
            } => is_short || !is_signed,
            _ => false,
        }
    }
}

fn view_change_rule(situation: &Situation<'_>, is_due: bool) -> &'static str {
    match (situation.call, is_due) {
        (Call::StartViewChange(_), true) => {
            "`start_view_change` returns a `ViewChange` that proves the replica's last stable \
             checkpoint, and every request that the replica has prepared after that checkpoint. \
             (1.5)"
        }
        (Call::StartViewChange(_), false) => {
            "A replica asks only for a view that is later than every view that it has entered or \
             asked for. (1.5)"
        }
        (_, true) => {
            "When more than f other replicas ask for later views, a replica joins them and asks \
             for the lowest of those views. Its `ViewChange` reports what it has prepared. (1.5)"
        }
        _ if situation.has_invalid_view_changes() => PROOF,
        _ => {
            "A replica joins a view change only when more than f other replicas ask for views \
             later than any that it has entered or asked for. (1.5)"
        }
    }
}

fn new_view_rule(situation: &Situation<'_>, is_due: bool) -> &'static str {
    if is_due {
        "With view-changes from a quorum, the new primary sends a `NewView`. For each sequence \
         number after the latest checkpoint, it repeats the request that was prepared in the \
         latest view, or fills a gap with the null request. (1.5)"
    } else if situation.has_invalid_view_changes() {
        PROOF
    } else {
        "A replica sends a `NewView` only for a view that it has asked for and will lead. It does \
         so once, when it has valid view-changes for that view from a quorum. (1.5)"
    }
}

fn pre_prepare_rule(situation: &Situation<'_>, is_due: bool) -> &'static str {
    if is_due {
        "The primary gives a new request the next sequence number that is free in its view. (1.4)"
    } else if !situation.is_primary {
        "Only the primary gives a request a sequence number. (1.4)"
    } else {
        situation.reason_to_ignore().unwrap_or(
            "The primary ignores a request if it has already executed, or ordered in this view, a \
             request of the same client with an equal or later timestamp. (1.4)",
        )
    }
}

fn prepare_rule(situation: &Situation<'_>, is_due: bool) -> &'static str {
    let window = situation.stable + 1..=situation.stable + 100;
    match *situation.call {
        Call::NewView { .. } => {
            "A backup returns one `Prepare` for each pre-prepare in a `NewView`, but only at the \
             moment when it enters that view. (1.5)"
        }
        _ if is_due => {
            "A backup answers the first valid pre-prepare for a sequence number with a `Prepare`. \
             (1.4)"
        }
        Call::PrePrepare { seq, .. } if !window.contains(&seq) => {
            "A backup accepts only the 100 sequence numbers after its last stable checkpoint. \
             Without a checkpoint, those are 1 to 100. (1.4)"
        }
        Call::PrePrepare { .. } | Call::Commit { .. } if !situation.is_primary => situation
            .reason_to_ignore()
            .unwrap_or(match situation.view {
                0 => {
                    "A backup answers only the first pre-prepare for a sequence number in a view. \
                     (1.4)"
                }
                _ => {
                    "A backup answers only the first pre-prepare for a sequence number in a view. \
                     The numbers up to the last checkpoint or request in the `NewView` are already \
                     taken. (1.4, 1.5)"
                }
            }),
        _ => "Only a backup sends a `Prepare`, and only in answer to a pre-prepare. (1.4)",
    }
}

fn commit_rule(situation: &Situation<'_>, is_due: bool) -> &'static str {
    if is_due {
        return "A replica sends a `Commit` as soon as a quorum has voted for a request. The \
                pre-prepare is the primary's vote, and a matching prepare is a backup's vote, \
                including the replica's own. (1.4)";
    }
    situation.reason_to_ignore().unwrap_or(
        "A replica sends a `Commit` only once, when the pre-prepare and the matching prepares add \
         up to a quorum. Each backup counts once, and a prepare from the primary does not count. \
         (1.4)",
    )
}

fn committed_rule(situation: &Situation<'_>, is_due: bool) -> &'static str {
    if is_due {
        return "`on_commit` returns `true` when the replica has prepared the request and has \
                matching commits from a quorum. Commits that arrived early count too. (1.4)";
    }
    situation.reason_to_ignore().unwrap_or(
        "`on_commit` returns `true` only once for a request, when the replica has prepared it and \
         has matching commits from a quorum of different replicas. (1.4)",
    )
}

/// `count` is the number of requests that the reference has returned.
fn execution_rule(situation: &Situation<'_>, count: usize) -> &'static str {
    if count < situation.ready {
        "`execute` skips the null request, and any request whose timestamp is not later than that \
         of its client's last executed request. (1.4)"
    } else {
        "`execute` returns each committed request once, in the order of the sequence numbers. It \
         stops at the first number that is not committed. (1.4)"
    }
}

/// `view` is the view of the reference after the call.
fn view_rule(situation: &Situation<'_>, view: u64) -> &'static str {
    let Call::NewView {
        later,
        ref from,
        wrong,
        ..
    } = *situation.call
    else {
        return "A replica enters a view when it receives a valid `NewView`, including its own, \
                and at no other time. (1.5)";
    };
    match wrong {
        _ if view > situation.view => {
            "A replica enters a later view when the `NewView` holds valid view-changes from a \
             quorum, and exactly the pre-prepares that follow from them. (1.5)"
        }
        _ if situation.view + later < situation.asked => {
            "After a replica has asked for a view, it must not enter an earlier one. (1.5)"
        }
        _ if wrong == Wrong::Repeated || from.len() < situation.quorum => {
            "A `NewView` is valid only if it holds view-changes from a quorum of different \
             replicas. (1.5)"
        }
        Wrong::Signature => SIGNATURE,
        Wrong::Checkpoint => {
            "A `NewView` is valid only if a quorum has signed each checkpoint that its \
             view-changes report. (1.5)"
        }
        _ => {
            "A `NewView` is valid only if it has exactly the pre-prepares that follow from its \
             view-changes. (1.5)"
        }
    }
}
