// Describes a replica's messages, leaving out whatever the handout does not settle. The two sides
// are compared by these texts.

/// A request as the calls name it.
fn name(bytes: &[u8]) -> String {
    let known = (0..=MAX_REQUEST).find(|&time| self::bytes(time) == bytes);
    known.map_or(format!("{bytes:?}"), super::name)
}

fn list(texts: &[String]) -> String {
    match texts {
        [] => "nothing".to_owned(),
        _ => format!("[{}]", texts.join(", ")),
    }
}

fn text(message: &PbftMessage, total_nodes: u32) -> String {
    let text = match message {
        PbftMessage::PrePrepare {
            view, seq, request, ..
        } => {
            format!(
                "PrePrepare(view {view}, sequence number {seq}, {})",
                name(request)
            )
        }
        PbftMessage::Prepare { replica_id, .. } | PbftMessage::Commit { replica_id, .. } => {
            let kind = if matches!(message, PbftMessage::Commit { .. }) {
                "Commit"
            } else {
                "Prepare"
            };
            let (view, seq, found) = message.ballot().unwrap_or_default();
            let request = request_of(found).map_or("an unknown digest".to_owned(), super::name);
            format!(
                "{kind}(view {view}, sequence number {seq}, {request}, of replica {replica_id})"
            )
        }
        PbftMessage::ViewChange {
            new_view,
            replica_id,
            checkpoints,
            prepared,
            ..
        } => {
            let checkpoint = checkpoints.first().map_or(0, |checkpoint| checkpoint.seq);
            let mut reported: Vec<String> = prepared
                .iter()
                .filter(|message| matches!(message, PbftMessage::PrePrepare { .. }))
                .map(|pre_prepare| proof_text(pre_prepare, prepared, total_nodes))
                .collect();
            reported.sort();
            format!(
                "ViewChange(view {new_view}, of replica {replica_id}, checkpoint {checkpoint}, \
                 prepared {})",
                list(&reported)
            )
        }
        PbftMessage::NewView {
            view, pre_prepares, ..
        } => {
            let repeated: Vec<String> = pre_prepares
                .iter()
                .map(|message| self::text(message, total_nodes))
                .collect();
            format!("NewView(view {view}, which repeats {})", list(&repeated))
        }
        other => format!("{other:?}"),
    };
    if message.is_authentic(total_nodes) {
        text
    } else {
        format!("{text} without a valid signature")
    }
}

/// Describes a reported pre-prepare, and says whether `prepared` has enough prepares for it.
fn proof_text(pre_prepare: &PbftMessage, prepared: &[PbftMessage], total_nodes: u32) -> String {
    let backups = prepared.iter().filter(|message| {
        matches!(message, PbftMessage::Prepare { .. })
            && message.ballot() == pre_prepare.ballot()
            && message.is_authentic(total_nodes)
    });
    let is_proven = backups.count() + 1 >= quorum(total_nodes);
    let proof = if is_proven { "proven" } else { "not proven" };
    format!("{} {proof}", text(pre_prepare, total_nodes))
}
