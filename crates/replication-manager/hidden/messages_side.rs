// Converts messages from the crate `from` to the crate `to`. `node_side.rs` includes this file once
// for each direction.

pub(super) fn role(role: from::NodeRole) -> to::NodeRole {
    match role {
        from::NodeRole::Primary => to::NodeRole::Primary,
        from::NodeRole::Replica => to::NodeRole::Replica,
        from::NodeRole::Candidate => to::NodeRole::Candidate,
        from::NodeRole::Observer => to::NodeRole::Observer,
    }
}

pub(super) fn record(record: from::WalRecord) -> to::WalRecord {
    to::WalRecord {
        lsn: to::Lsn(record.lsn.0),
        data: record.data,
        timestamp: record.timestamp,
    }
}

pub(super) fn append(request: from::AppendRequest) -> to::AppendRequest {
    let entry = |entry: from::LogEntry| to::LogEntry {
        epoch: to::Epoch(entry.epoch.0),
        record: record(entry.record),
    };
    to::AppendRequest {
        primary: to::NodeId(request.primary.0),
        epoch: to::Epoch(request.epoch.0),
        prev_lsn: to::Lsn(request.prev_lsn.0),
        prev_epoch: to::Epoch(request.prev_epoch.0),
        entries: request.entries.into_iter().map(entry).collect(),
    }
}

pub(super) fn append_reply(reply: from::AppendReply) -> to::AppendReply {
    to::AppendReply {
        epoch: to::Epoch(reply.epoch.0),
        accepted: reply.accepted,
        lsn: to::Lsn(reply.lsn.0),
    }
}

pub(super) fn heartbeat(request: from::HeartbeatRequest) -> to::HeartbeatRequest {
    to::HeartbeatRequest {
        node_id: to::NodeId(request.node_id.0),
        role: role(request.role),
        epoch: to::Epoch(request.epoch.0),
        last_epoch: to::Epoch(request.last_epoch.0),
        applied_lsn: to::Lsn(request.applied_lsn.0),
    }
}

pub(super) fn heartbeat_reply(reply: from::HeartbeatReply) -> to::HeartbeatReply {
    to::HeartbeatReply {
        response: to::HeartbeatResponse {
            node_id: to::NodeId(reply.response.node_id.0),
            role: role(reply.response.role),
            applied_lsn: to::Lsn(reply.response.applied_lsn.0),
            timestamp: reply.response.timestamp,
        },
        epoch: to::Epoch(reply.epoch.0),
        last_epoch: to::Epoch(reply.last_epoch.0),
        primary: reply.primary.map(|primary| to::NodeId(primary.0)),
    }
}

pub(super) fn ballot(request: from::BallotRequest) -> to::BallotRequest {
    to::BallotRequest {
        candidate: to::NodeId(request.candidate.0),
        epoch: to::Epoch(request.epoch.0),
        last_epoch: to::Epoch(request.last_epoch.0),
        last_lsn: to::Lsn(request.last_lsn.0),
    }
}

pub(super) fn ballot_reply(reply: from::BallotReply) -> to::BallotReply {
    to::BallotReply {
        epoch: to::Epoch(reply.epoch.0),
        granted: reply.granted,
    }
}
