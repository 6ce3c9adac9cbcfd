//! Criterion "prices": of two prices set at the same moment, neither is lost silently.

use std::collections::BTreeSet;
use std::fmt::{self, Debug, Formatter};

use http::Method;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use tokio::time::{Duration, sleep};
use vec as list;

use super::check;
use super::cluster::{Answer, ThreeRegions, address};
use super::requests::{Call, compare, some_nodes, with_faults};

async fn set(cluster: &ThreeRegions, node: usize, price: u32) -> u16 {
    let body = price.to_string();
    cluster
        .ask(node, Method::PUT, "/prices/BTC/USD", &body)
        .await
        .0
}

/// All prices that a node shows, or the status if there are none.
async fn shown(cluster: &ThreeRegions, node: usize, query: &str) -> Result<Vec<u64>, u16> {
    let Answer(status, list) = cluster.get(node, &format!("/prices/BTC/USD{query}")).await;
    let prices = list.as_array().cloned().unwrap_or_default();
    let prices = prices.iter().filter_map(|update| update["price"].as_f64());
    let mut prices: Vec<_> = prices.map(|price| price as u64).collect();
    prices.sort_unstable();
    if status == 200 {
        Ok(prices)
    } else {
        Err(status)
    }
}

#[tokio::test(start_paused = true)]
async fn a_price_replaces_what_was_confirmed_before_it() {
    let cluster = ThreeRegions::new().await;
    // Messages to and from Asia are slow.
    for node in 0..4 {
        let far = Duration::from_millis(60);
        cluster
            .machines
            .network()
            .distance(&address(4), &address(node), far);
    }
    sleep(Duration::from_millis(500)).await;
    for round in 0..3 {
        let (first, second) = (10 * round + 1, 10 * round + 2);
        let set_both = (
            set(&cluster, round as usize, first).await,
            set(&cluster, 4, second).await,
        );
        check(
            set_both == (200, 200),
            "PUT at a near node, then at one in Asia",
            &set_both,
            "status 200 for both: all nodes are running",
        );
        let found = shown(&cluster, 0, "").await;
        let done = format!("GET after {first}, then {second} in Asia");
        check(
            found == Ok(vec![u64::from(second)]),
            &done,
            &found,
            &format!(
                "only {second}, because a price replaces every price that was confirmed before it, such as {first} (1.7)"
            ),
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_next_price_replaces_all_that_were_set_at_the_same_moment() {
    let cluster = ThreeRegions::new().await;
    tokio::join!(
        set(&cluster, 0, 1),
        set(&cluster, 0, 5),
        set(&cluster, 2, 2),
        set(&cluster, 4, 3)
    );
    sleep(Duration::from_millis(500)).await;
    let Answer(_, listed) = cluster.get(1, "/prices/BTC/USD").await;
    let updates = listed.as_array().into_iter().flatten();
    let clocks: Vec<String> = updates.map(|update| update["seen"].to_string()).collect();
    let differ = clocks.iter().collect::<BTreeSet<_>>().len() == clocks.len();
    let done = "the `seen` clocks of a symbol's first prices, which were set at three nodes at once, two of them at the same node";
    check(
        differ,
        done,
        &clocks,
        "a different clock for each update, even if one node wrote two at once (1.7)",
    );
    let found = shown(&cluster, 1, "").await;
    let has_both = found
        .as_ref()
        .is_ok_and(|all| all.contains(&2) && all.contains(&3));
    let done = "GET after 1 and 5 at node 0, 2 at node 2 and 3 at node 4, all at once";
    check(
        has_both,
        done,
        &found,
        "a list that includes 2 and 3, because prices that were set at the same moment conflict, and are all kept (1.7)",
    );

    set(&cluster, 1, 4).await;
    let found = shown(&cluster, 3, "").await;
    let done = "GET after 1, 2, 3 and 5 were set at once, and then 4";
    check(
        found == Ok(vec![4]),
        done,
        &found,
        "only 4, because a new price replaces all the conflicting prices before it (1.7)",
    );
}

/// Fails if a node answers a read, and lacks one of the `confirmed` prices.
async fn check_shown(cluster: &ThreeRegions, node: usize, confirmed: &[u64], when: &str) {
    let found = shown(cluster, node, "").await;
    let has_all = match &found {
        Ok(prices) => confirmed.iter().all(|price| prices.contains(price)),
        Err(status) => *status != 404,
    };
    let expected = format!(
        "either 503 or a list that includes the confirmed prices {confirmed:?}, since no later price has replaced them (1.7)"
    );
    let done = format!("GET /prices/BTC/USD at node {node} {when}");
    check(has_all, &done, &found, &expected);
}

#[tokio::test(start_paused = true)]
async fn a_confirmed_price_has_a_majority_and_is_not_lost() {
    let mut cluster = ThreeRegions::quiet().await;
    cluster.order(0, "BTC/USD").await;
    if tokio::join!(set(&cluster, 0, 1), set(&cluster, 2, 2)) == (200, 200) {
        sleep(Duration::from_secs(1)).await;
        check_shown(&cluster, 4, &[1, 2], "after two prices were set at once").await;
    }

    let disks = [2, 3, 4].map(|node| cluster.machines.machine(node).disk().clone());
    for disk in &disks {
        disk.capacity(Some(disk.bytes().len() as u64));
    }
    let status = set(&cluster, 0, 3).await;
    let done = "PUT /prices/BTC/USD while three of five disks are full";
    let expected = "503, because a majority of the nodes must take part in every read or write of a price (1.7)";
    check(status != 200, done, &status, expected);
    for disk in &disks {
        disk.capacity(None);
    }
    sleep(Duration::from_secs(1)).await;

    cluster.isolate(&[3, 4]);
    if set(&cluster, 0, 4).await == 200 {
        check_shown(&cluster, 4, &[4], "while it reaches only node 3").await;
        cluster.machines.burn(0);
        cluster.isolate(&[1, 2]);
        cluster.machines.start(0);
        sleep(Duration::from_millis(1_500)).await;
        let when = "while it reaches nodes 3 and 4, which missed the last price, and node 0, which has a new disk";
        for node in [0, 4] {
            check_shown(&cluster, node, &[4], when).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_price_of_zero_is_refused() {
    let status = set(&ThreeRegions::new().await, 0, 0).await;
    let rule = "a 4xx status, because a price must be greater than 0 (1.6)";
    check(
        (400..500).contains(&status),
        "PUT /prices/BTC/USD with 0",
        &status,
        rule,
    );
}

/// Functions that need no nodes.
#[derive(Clone)]
enum Pure {
    /// The numbers of nodes, of a write quorum and of a read quorum; and when and what each node answers.
    Write {
        quorums: (usize, usize, usize),
        answers: Vec<(u64, bool)>,
    },
    Read {
        quorums: (usize, usize, usize),
        answers: Vec<(u64, bool)>,
    },
    /// Updates, and which of them are resolved.
    Resolve {
        updates: Vec<Update>,
        order: Vec<usize>,
    },
}

impl Debug for Pure {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (name, quorums, answers) = match self {
            Self::Write { quorums, answers } => ("write", quorums, answers),
            Self::Read { quorums, answers } => ("read", quorums, answers),
            Self::Resolve { updates, order } => {
                let listed = order.iter().map(|index| index % updates.len());
                write!(
                    f,
                    "resolve of the prices {:?}, of these updates:",
                    listed.collect::<Vec<_>>()
                )?;
                for (price, update) in updates.iter().enumerate() {
                    let Update {
                        writer, written_at, ..
                    } = update;
                    let seen =
                        (0..price).filter(|&earlier| update.has_seen(earlier, &updates[earlier]));
                    let seen: Vec<_> = seen.collect();
                    write!(
                        f,
                        " price {price} by {writer:?}, written_at {written_at}, who has seen {seen:?};"
                    )?;
                }
                return Ok(());
            }
        };
        write!(f, "QuorumCluster::new{quorums:?}.{name}, where")?;
        for (node, (time, answers)) in answers.iter().enumerate() {
            let result = if *answers { "answers" } else { "fails" };
            write!(
                f,
                " node {node} {result} after {} ms;",
                time * 100 + node as u64
            )?;
        }
        Ok(())
    }
}

#[derive(Debug, Clone)]
struct Update {
    writer: &'static str,
    written_at: u64,
    /// A bit for each earlier update that the writer has seen.
    seen: u8,
}

impl Update {
    /// Whether its writer has seen the update with this index. A writer has seen its own.
    fn has_seen(&self, index: usize, earlier: &Self) -> bool {
        self.seen >> (index % 8) & 1 == 1 || earlier.writer == self.writer
    }
}

testbed::sides!("prices_side.rs");

fn functions() -> BoxedStrategy<Vec<Pure>> {
    let quorums = || {
        let size = prop_oneof![9 => 1..6_usize, 1 => Just(100)];
        size.prop_flat_map(|nodes| (Just(nodes), 1..=nodes, 1..=nodes))
    };
    let answers = |(nodes, write, read)| {
        let quorums = Just((nodes, write, read));
        (quorums, list((0..90_u64, any::<bool>()), nodes))
    };
    let update = (
        select(vec!["0", "1", "10", "9"]),
        select(vec![0, 1, 2, u64::MAX]),
        any::<u8>(),
    );
    let update = update.prop_map(|(writer, written_at, seen)| Update {
        writer,
        written_at,
        seen,
    });
    let call = prop_oneof![
        1 => quorums().prop_flat_map(answers).prop_map(|(quorums, answers)| Pure::Write { quorums, answers }),
        1 => quorums().prop_flat_map(answers).prop_map(|(quorums, answers)| Pure::Read { quorums, answers }),
        2 => (list(update, 1..7), list(0..7_usize, 0..9))
            .prop_map(|(updates, order)| Pure::Resolve { updates, order }),
    ];
    list(call, 1)
}

#[test]
fn quorums_and_conflicts_are_those_of_the_reference() {
    testbed::compare_sides!("quorums and conflicts", 300, functions, Functions);
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let prices = [
        "42100", "0.1", "1", "2", "3", "4e-9", "-1", "0", r#""1""#, "null", "", "1e999",
    ];
    let symbol = || select(vec!["BTC", "BTC/USD", "btc", "a/b%20%C3%A9/c"]);
    let call = prop_oneof![
        8 => (0..5_usize, symbol(), select(prices.to_vec())).prop_map(|(node, symbol, body)| {
            Call::PutPrice {
                node,
                symbol,
                body: body.to_owned(),
            }
        }),
        3 => (0..5_usize, symbol()).prop_map(|(node, symbol)| Call::PutTwoPrices { node, symbol }),
        12 => (0..5_usize, symbol()).prop_map(|(node, symbol)| Call::GetPrices { node, symbol }),
    ];
    let faults = vec![
        some_nodes(2).prop_map(Call::Kill).boxed(),
        some_nodes(2).prop_map(Call::CutOff).boxed(),
        some_nodes(3).prop_map(Call::FillDisks).boxed(),
    ];
    let price = Call::PutPrice {
        node: 0,
        symbol: "BTC",
        body: "5".to_owned(),
    };
    with_faults(price, call.boxed(), (10, 4), faults)
}

#[test]
fn prices_are_those_of_the_reference() {
    compare("prices", 1, calls);
}

#[tokio::test(start_paused = true)]
async fn conflicting_prices_survive_restarts_and_new_disks() {
    let mut cluster = ThreeRegions::quiet().await;
    set(&cluster, 0, 9).await;
    futures_util::future::join_all((0..5).map(|node| set(&cluster, node, node as u32 + 1))).await;
    (0..5).for_each(|node| cluster.restart(node));
    for node in 0..3 {
        sleep(Duration::from_millis(250)).await;
        cluster.machines.burn(node);
        cluster.machines.start(node);
        sleep(Duration::from_millis(1_250)).await;
    }
    cluster.isolate(&[3, 4]);
    let done = "GET of five prices that were set at once, after a restart, at three nodes whose disks were replaced in turn";
    testbed::check_eq(
        done,
        shown(&cluster, 1, "").await,
        Ok(vec![1, 2, 3, 4, 5]),
        "Every node must keep every price, including conflicting prices. If a node has missed a price or lost \
         its disk, it must get the missing prices from the other nodes. (1.7)",
    );
    set(&cluster, 0, 6).await;
    cluster.isolate(&[0, 1]);
    testbed::check_eq(
        "GET after the next price, at a node that has missed it",
        shown(&cluster, 4, "").await,
        Ok(vec![6]),
        "A new price replaces all prices that were confirmed before it. A read must ask a majority of the nodes, \
         so that it finds the new price. (1.7)",
    );
    set(&cluster, 4, 7).await;
    let disks = || [0, 1].map(|node| cluster.machines.machine(node).disk().bytes());
    let before = disks();
    cluster.machines.network().heal();
    sleep(Duration::from_secs(3)).await;
    let after = disks();
    let done =
        "whether the logs of nodes 0 and 1 change after a partition in which they missed a price";
    testbed::check_eq(
        done,
        [0, 1].map(|node| after[node] != before[node]),
        [true; 2],
        "Every node must keep every price, including conflicting prices. If a node has missed a price or lost \
         its disk, it must get the missing prices from the other nodes. (1.7)",
    );
}
