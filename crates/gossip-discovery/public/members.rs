//! Nodes that learn of each other. Your own tests may try restarts, and larger clusters.

use crate::{GossipMessage, GossipMode, GossipProtocol, MemberState};

pub(super) fn start_member(id: &str, mode: GossipMode) -> GossipProtocol {
    let generation = 1;
    let seed = 7;
    GossipProtocol::with_seed(id.into(), mode, generation, seed)
}

/// Section 1.5, hint 1.
#[test_kit::test]
async fn both_learn_by_push_pull() {
    let [one, other] = ["one", "other"].map(|id| start_member(id, GossipMode::PushPull));
    one.announce("10.0.0.1:80".into()).await;
    other.announce("10.0.0.2:80".into()).await;
    assert!(
        !one.check_convergence(&other).await,
        "the nodes should differ before the exchange: neither knows the other"
    );

    let answer = other.handle_data(one.open_exchange().await).await;
    one.handle_data(answer).await;
    assert!(
        one.check_convergence(&other).await,
        "the nodes should agree after one push-pull exchange: each has the record of the other"
    );
}

/// The nodes `api` and `web`, after `web` has pushed its record to `api`.
async fn api_that_knows_web(mode: GossipMode) -> [GossipProtocol; 2] {
    let [api, web] = ["api", "web"].map(|id| start_member(id, mode));
    api.announce("api:80".into()).await;
    web.announce("web:80".into()).await;
    api.handle_data(GossipMessage::Push(web.members().await))
        .await;
    [api, web]
}

/// Section 1.5, hint 1.
#[test_kit::test]
async fn a_pull_fetches_only_what_is_missing() {
    let [api, web] = api_that_knows_web(GossipMode::Pull).await;
    let answer = api.handle_data(web.open_exchange().await).await;
    assert!(
        matches!(&answer, GossipMessage::Push(records)
            if records.len() == 1 && records[0].id == "api"),
        "expected a `Push` with the record of api alone, as web has its own; got {answer:?}"
    );
}

/// Section 1.7.
#[test_kit::test]
async fn a_dead_member_is_still_contacted() {
    let [api, _] = api_that_knows_web(GossipMode::PushPull).await;
    for _ in 0..35 {
        api.gossip_round().await;
    }
    let web = api
        .members()
        .await
        .into_iter()
        .find(|member| member.id == "web");
    assert_eq!(
        web.map(|web| web.state),
        Some(MemberState::Dead),
        "web should count as dead after 35 rounds without a newer record"
    );

    let messages = api.gossip_round().await;
    let receivers: Vec<_> = messages.iter().map(|(to, _)| to.id.as_str()).collect();
    assert_eq!(
        receivers,
        ["web"],
        "a round should contact one member that is not alive: it may only be cut off"
    );
}
