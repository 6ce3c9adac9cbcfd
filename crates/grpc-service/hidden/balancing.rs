//! Criterion "balancing": which server gets the next call.

use std::collections::BTreeMap;
use std::time::Duration;

use testbed::{Random, check, check_eq, ms};
use tokio::time::{sleep, timeout};
use tonic::Code;

use super::code;
use super::fleet::{Fleet, call, settings};
use super::service::{TestService, get_request};
use crate::proto::taskservice::task_service_client::TaskServiceClient;
use crate::{
    ClientError, GrpcClient, GrpcClientConfig, LoadBalancingStrategy as Strategy, PooledChannel,
};

const ROUND_ROBIN: &str = "`RoundRobin` must choose each server exactly once in each cycle. (1.9)";
const REFUSED_CONNECTION: &str =
    "A call to a server that refuses the connection must fail with `Unavailable`. (1.9)";

/// Takes `picks` channels, holds them all at once, and counts how many each endpoint got.
fn shares(client: &GrpcClient<()>, picks: u32) -> BTreeMap<String, u32> {
    let channels: Vec<PooledChannel> = (0..picks).map(|_| client.channel()).collect();
    let mut shares = BTreeMap::new();
    for channel in &channels {
        *shares.entry(channel.endpoint().to_string()).or_default() += 1;
    }
    shares
}

/// Builds the expected result of `shares` from the servers' names.
fn by_name(shares: &[(&str, u32)]) -> BTreeMap<String, u32> {
    let shares = shares.iter().filter(|(_, share)| *share > 0);
    shares
        .map(|(name, share)| (format!("http://{name}"), *share))
        .collect()
}

#[tokio::test(start_paused = true)]
async fn each_cycle_gives_each_server_its_weight() {
    let fleet = Fleet::start(&["a", "b", "c"], &TestService::default());
    weighted_cycles_follow_the_weights(&fleet);
    unweighted_cycles_visit_each_server_once(&fleet);
}

fn weighted_cycles_follow_the_weights(fleet: &Fleet) {
    let mut random = Random::of("each_cycle_gives_each_server_its_weight");
    let mut draws: Vec<Vec<u32>> = (0..20)
        .map(|_| (0..3).map(|_| random.below(6) as u32).collect())
        .filter(|weights: &Vec<u32>| weights.iter().sum::<u32>() > 0)
        .collect();
    // Always include a weight of 0, and weights that do not fit in a byte.
    draws.extend([vec![1, 0, 3], vec![1_100, 1, 256]]);

    for weights in draws {
        let client = fleet.client(Strategy::WeightedRoundRobin(weights.clone()));
        let total = weights.iter().sum();
        let expected = by_name(&[("a", weights[0]), ("b", weights[1]), ("c", weights[2])]);
        for cycle in 1..=3 {
            check_eq(
                &format!("the shares of a, b and c with the weights {weights:?}, cycle {cycle}"),
                shares(&client, total),
                expected.clone(),
                "In each cycle, `WeightedRoundRobin` must choose each server as many times as its \
                 weight says. (1.9)",
            );
        }
    }
}

fn unweighted_cycles_visit_each_server_once(fleet: &Fleet) {
    let client = fleet.client(Strategy::RoundRobin);
    for cycle in 1..=3 {
        check_eq(
            &format!("the shares of a, b and c with RoundRobin, cycle {cycle}"),
            shares(&client, 3),
            by_name(&[("a", 1), ("b", 1), ("c", 1)]),
            ROUND_ROBIN,
        );
    }

    let names: Vec<String> = (0..300).map(|number| format!("s{number}")).collect();
    let large = fleet.client_with(settings(names.iter().map(String::as_str)));
    check_eq(
        "the number of servers, out of 300, that get one of 300 channels with RoundRobin",
        shares(&large, 300).len(),
        300,
        ROUND_ROBIN,
    );
}

#[tokio::test(start_paused = true)]
async fn the_server_with_the_fewest_calls_in_flight_is_next() {
    let fleet = Fleet::start(&["a", "b", "c"], &TestService::default());
    let client = fleet.client(Strategy::LeastConnections);
    let mut held: BTreeMap<String, Vec<_>> = BTreeMap::new();
    for _ in 0..6 {
        let channel = client.channel();
        held.entry(channel.endpoint().to_string())
            .or_default()
            .push(channel);
    }
    let counts: Vec<usize> = held.values().map(Vec::len).collect();
    check_eq(
        "the number of channels to each of three servers, when six channels are held",
        counts,
        vec![2, 2, 2],
        "`LeastConnections` must choose the server with the fewest calls in flight, so six calls \
         are spread evenly. (1.9)",
    );

    for uri in ["http://b", "http://b", "http://c"] {
        dropped_channels_make_room(&client, uri, held.get_mut(uri).unwrap());
    }
    for id in ["1", "missing", "unavailable", "hang"] {
        a_used_channel_counts_until_dropped(&client, held.get_mut("http://b").unwrap(), id).await;
    }
}

/// Replaces the two `channels` to `uri`, while each other server also has two.
fn dropped_channels_make_room(
    client: &GrpcClient<()>,
    uri: &str,
    channels: &mut Vec<PooledChannel>,
) {
    channels.clear();
    let next = [client.channel(), client.channel()];
    check_eq(
        &format!("the next two channels after both to {uri} were dropped"),
        next.each_ref().map(PooledChannel::endpoint),
        [uri; 2],
        "`LeastConnections` must choose the server with the fewest channels in use now, however \
         many it had before. (1.9)",
    );
    channels.extend(next);
}

/// Calls `GetTask` with `id` on one of b's two channels, and then replaces that channel.
async fn a_used_channel_counts_until_dropped(
    client: &GrpcClient<()>,
    to_b: &mut Vec<PooledChannel>,
    id: &str,
) {
    let mut used = TaskServiceClient::new(to_b.remove(0));
    let _ = timeout(Duration::from_secs(1), used.get_task(get_request(id))).await;
    // If the call has made the client skip b, wait until that is over.
    sleep(Duration::from_secs(2)).await;

    let action = format!(
        "when each server has two channels, after one of b's channels has made a call for {id:?}"
    );
    let rule = "A call counts as in flight until its channel is dropped, even if it has already \
        returned or failed. (1.9)";
    for _ in 0..3 {
        check_eq(
            &format!("the number of different servers among the next three channels, {action}"),
            shares(client, 3).len(),
            3,
            rule,
        );
    }

    drop(used);
    for _ in 0..3 {
        check_eq(
            &format!("the next server, {action} and was dropped"),
            client.channel().endpoint(),
            "http://b",
            rule,
        );
    }
    to_b.push(client.channel());
}

#[tokio::test(start_paused = true)]
async fn random_reaches_every_server() {
    let fleet = Fleet::start(&["a", "b", "c"], &TestService::default());
    let client = fleet.client(Strategy::Random);
    let picked = shares(&client, 300);
    check(
        picked.len() == 3,
        "the shares of three servers in 300 channels, with Random",
        &picked,
        "some for each server. `Random` must be able to choose any of them. (1.9)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_dead_server_is_skipped_for_a_second() {
    for strategy in [
        Strategy::RoundRobin,
        Strategy::Random,
        Strategy::LeastConnections,
        Strategy::WeightedRoundRobin(vec![1, 3, 2]),
    ] {
        let fleet = Fleet::start(&["a", "b", "c"], &TestService::default());
        let client = fleet.client(strategy.clone());
        for _outage in 0..3 {
            b_is_skipped_during_an_outage(&fleet, &client, &strategy).await;
        }
    }
}

async fn b_is_skipped_during_an_outage(
    fleet: &Fleet,
    client: &GrpcClient<()>,
    strategy: &Strategy,
) {
    fleet.set_down("b", true);
    // Hold the channels to a and c, so that `LeastConnections` has to choose b too.
    let mut others = Vec::new();
    let to_b = loop {
        let channel = client.channel();
        if channel.endpoint() == "http://b" {
            break channel;
        }
        others.push(channel);
        check(
            others.len() < 200,
            &format!("the number of channels to b out of 200, with {strategy:?}"),
            &0,
            "at least one, because b is not being skipped (1.9)",
        );
    };
    check_eq(
        &format!("a call to b, which refuses connections, with {strategy:?}"),
        code(&call(to_b, "1").await),
        Code::Unavailable,
        REFUSED_CONNECTION,
    );
    drop(others);

    sleep(ms(950)).await;
    let picked = shares(client, 60);
    check(
        picked.len() == 2 && !picked.contains_key("http://b"),
        &format!(
            "the shares of 60 channels 950 ms after b refused a connection, with {strategy:?}"
        ),
        &picked,
        "a and c only. A server that refuses a connection must be skipped for one second. (1.9)",
    );

    fleet.set_down("b", false);
    sleep(ms(100)).await;
    let picked = shares(client, 60);
    check(
        picked.len() == 3,
        &format!(
            "the shares of 60 channels just over a second after b refused a connection, with \
             {strategy:?}"
        ),
        &picked,
        "some for b too. A failed server is skipped for only one second. (1.9)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_server_that_says_unavailable_is_skipped_and_a_slow_one_is_not() {
    let fleet = Fleet::start(&["a", "b"], &TestService::default());
    the_latest_answer_decides_about_skipping(&fleet).await;
    a_lost_connection_starts_a_skip(&fleet).await;
}

async fn the_latest_answer_decides_about_skipping(fleet: &Fleet) {
    use SkipEffect::{Ends, Starts, StaysOff, StaysOn};

    // Take the channels in advance, because the client hands out none while it skips a.
    let client = fleet.client(Strategy::RoundRobin);
    let to_a: Vec<PooledChannel> = (0..20)
        .map(|_| client.channel())
        .filter(|channel| channel.endpoint() == "http://a")
        .collect();

    let steps = [
        ("missing", "has answered NotFound", Ends),
        ("busy", "has answered ResourceExhausted", Ends),
        ("broken", "has answered Internal", Ends),
        ("relayed", "has answered Cancelled", Ends),
        ("unavailable", "has answered Unavailable", Starts),
        ("missing", "has answered Unavailable, then NotFound", Ends),
        ("hang", "has let a call reach its deadline", StaysOff),
        ("unavailable", "has answered Unavailable", Starts),
        (
            "hang",
            "has answered Unavailable, and 100 ms later has let a call reach its deadline",
            StaysOn,
        ),
    ];
    for (channel, (id, history, effect)) in to_a.into_iter().zip(steps) {
        let mut request = tonic::Request::new(get_request(id));
        request.set_timeout(ms(100));
        let answer = TaskServiceClient::new(channel).get_task(request).await;
        check(
            answer.is_err(),
            &format!("a call to a server that {history}"),
            &answer,
            "an error, either from the handler or from the deadline (1.9)",
        );
        check_eq(
            &format!("how many of two servers get the next 10 channels, after one {history}"),
            shares(&client, 10).len(),
            effect.servers_in_use(),
            effect.rule(),
        );
    }
}

/// What a call does to the skipping of its server, which is one of two.
#[derive(Clone, Copy)]
enum SkipEffect {
    Starts,
    /// Ends the skip, if there was one.
    Ends,
    StaysOn,
    StaysOff,
}

impl SkipEffect {
    fn servers_in_use(self) -> usize {
        match self {
            Self::Starts | Self::StaysOn => 1,
            Self::Ends | Self::StaysOff => 2,
        }
    }

    fn rule(self) -> &'static str {
        match self {
            Self::Starts => {
                "A server that answers `Unavailable` must be skipped for one second. (1.9)"
            }
            Self::Ends => {
                "A server whose latest answer is not `Unavailable` is working, and must not be \
                 skipped. (1.9)"
            }
            Self::StaysOn => {
                "A server that answers `Unavailable` is skipped for one second. A later call that \
                 times out does not end the skip. (1.9)"
            }
            Self::StaysOff => {
                "A call that reaches its deadline without an answer is no reason to skip the \
                 server. (1.9)"
            }
        }
    }
}

async fn a_lost_connection_starts_a_skip(fleet: &Fleet) {
    let client = fleet.client(Strategy::RoundRobin);
    let cut = async {
        sleep(Duration::from_secs(2)).await;
        fleet.cut();
    };
    let _ = tokio::join!(call(client.channel(), "hang"), cut);
    check_eq(
        "how many of two servers get channels after one lost its connection 2 s into a call",
        shares(&client, 10).len(),
        1,
        "A server that loses its connection during a call must be skipped for one second. (1.9)",
    );
}

#[tokio::test(start_paused = true)]
async fn without_any_living_server_calls_still_try() {
    let fleet = Fleet::start(&["a", "b"], &TestService::default());
    fleet.set_down("a", true);
    fleet.set_down("b", true);
    let weighted = fleet.client(Strategy::WeightedRoundRobin(vec![0, 1]));
    let _ = call(weighted.channel(), "1").await;
    check_eq(
        "the shares of a and b after b has failed, with the weights 0 and 1",
        shares(&weighted, 4),
        by_name(&[("b", 4)]),
        "A server with weight 0 must never be chosen, even if all other servers have failed. (1.9)",
    );

    let client = fleet.client(Strategy::RoundRobin);
    for _ in 0..4 {
        let answer = call(client.channel(), "1").await;
        check_eq(
            "a call while all servers are down",
            code(&answer),
            Code::Unavailable,
            REFUSED_CONNECTION,
        );
    }
    check_eq(
        "how many of two failed servers get channels",
        shares(&client, 4).len(),
        2,
        "If all servers have failed, the client must not skip any of them. (1.9)",
    );

    fleet.set_down("a", false);
    fleet.set_down("b", false);
    let answer = call(client.channel(), "1").await;
    check_eq(
        "a call as soon as the servers are back",
        code(&answer),
        Code::Ok,
        "If all servers have failed, the client must not skip any of them, so a call succeeds as \
         soon as they are back. (1.9)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_pool_opens_its_connections_when_they_are_used() {
    for size in [1, 2, 20] {
        let fleet = Fleet::start(&["a", "b"], &TestService::default());
        let client = fleet.client_with(GrpcClientConfig {
            connection_pool_size: size,
            ..settings(["a", "b"].into_iter())
        });

        let before = fleet.opened();
        for _ in 0..42 {
            let _ = call(client.channel(), "1").await;
        }
        check_eq(
            &format!(
                "the number of connections before and after 42 calls to two servers, with pools of \
                 {size}"
            ),
            (before, fleet.opened()),
            (0, 2 * size),
            "Each server has `connection_pool_size` connections, which take turns. Each connection \
             is opened when it is first used. (1.9)",
        );
    }
}

#[tokio::test]
async fn settings_without_a_server_are_refused() {
    let weighted = |weights| GrpcClientConfig {
        load_balancing: Strategy::WeightedRoundRobin(weights),
        ..settings(["a", "b"].into_iter())
    };
    let endpoint = |uri: &str| GrpcClientConfig {
        endpoints: vec![uri.to_string()],
        ..settings(["a"].into_iter())
    };
    let each_has_a_weight = "`WeightedRoundRobin` needs exactly one weight for each endpoint.";
    let each_is_a_uri = "Each endpoint must be a URI with a scheme, such as `http://a`.";
    let wrong = [
        (
            settings([].into_iter()),
            "A client needs at least one endpoint.",
        ),
        (weighted(vec![1]), each_has_a_weight),
        (weighted(vec![1, 1, 1]), each_has_a_weight),
        (weighted(vec![]), each_has_a_weight),
        (settings(["a", "not a host"].into_iter()), each_is_a_uri),
        (weighted(vec![0, 0]), "At least one weight must be above 0."),
        (endpoint("not a uri"), each_is_a_uri),
        (endpoint("10.0.0.7:50051"), each_is_a_uri),
    ];

    for (settings, rule) in wrong {
        let shown = format!(
            "`connect` to {:?}, {:?}",
            settings.endpoints, settings.load_balancing
        );
        let refused = GrpcClient::<()>::connect(settings).await.err();
        check(
            matches!(refused, Some(ClientError::ConnectionFailed(_))),
            &shown,
            &refused,
            &format!("ConnectionFailed. {rule} (1.9)"),
        );
    }
}
