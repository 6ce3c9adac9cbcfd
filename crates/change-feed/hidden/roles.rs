//! Criterion "roles": only the leader accepts writes, and an old leader drops what only it had.

use std::fmt::{self, Debug, Formatter};

use http::Method;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};
use tokio::time::{Duration, Instant, sleep};

use super::Run as _;
use super::leading::{self, compare_leaders};
use super::nodes::{CHANGES, Customer, Nodes, Order, address};
use super::{BrokenRule, check, until_broken};
use crate::{InMemoryAdapter, PrkDb, PrkDbError};

const ORDER: &str = r#"{"id": 1, "item": "tea"}"#;

#[tokio::test]
async fn a_collection_that_is_not_registered_takes_no_record() {
    let builder = PrkDb::builder().with_storage(InMemoryAdapter::new());
    let db = builder.register_collection::<Order>().build();
    let db = db.expect("`build` should succeed with an empty store");
    let customer = Customer {
        name: "Ada".to_owned(),
    };
    let came = db.collection::<Customer>().put(customer).await;
    let is_refused = matches!(came, Err(PrkDbError::Unregistered(_)));
    let done = "put() of a customer, where only orders are registered";
    check(
        is_refused,
        done,
        &came,
        "Err(Unregistered), because such a change would stop every follower (1.3)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_follower_keeps_no_record_that_its_leader_lacks() {
    let nodes = Nodes::new(2);
    nodes
        .ask(0, Method::POST, "/collections/orders", ORDER)
        .await;
    nodes.until_equal(1, 0..5).await;
    let order = Order {
        id: 2,
        item: "coffee".to_owned(),
    };
    let follower = nodes.machines.node(1).expect("it runs");
    let _ = follower.db.collection().put(order).await;
    let other = r#"{"id": 3, "item": "cocoa"}"#;
    nodes
        .ask(1, Method::POST, "/collections/orders", other)
        .await;
    nodes
        .ask(1, Method::DELETE, "/collections/orders/1", "")
        .await;
    sleep(Duration::from_secs(10)).await;
    let mut found = Vec::new();
    for node in 0..2 {
        let orders = nodes
            .machines
            .node(node)
            .expect("it runs")
            .db
            .collection::<Order>();
        for id in 1..=3 {
            let order = orders.get(&id.to_string()).await;
            found.push(order.is_ok_and(|order| order.is_some()));
        }
    }
    let (leader, follower) = found.split_at(3);
    check(
        leader == follower && leader.contains(&true),
        "which of the orders 1 to 3 the follower has, 10 s after a put, a POST and a DELETE there",
        follower,
        &format!("{leader:?}, as at the leader, because a follower must not accept writes (1.7)"),
    );
}

#[tokio::test(start_paused = true)]
async fn a_follower_refuses_writes_and_names_the_leader() {
    let nodes = Nodes::new(2);
    let follower = nodes.machines.node(1).expect("it runs");
    let check_refusal = async |when: &str| {
        let orders = follower.db.collection::<Order>();
        let found = [
            orders
                .put(Order {
                    id: 9,
                    item: "tea".to_owned(),
                })
                .await,
            orders.delete("9").await,
        ];
        let right = [0, 0].map(|leader| Err(PrkDbError::Follower(address(leader))));
        testbed::check_eq(
            &format!("put and delete at a follower {when}"),
            found,
            right,
            "A follower's database must refuse writes with `PrkDbError::Follower` from the moment \
             `ReplicationManager::new` is called, even while replication is not running. (1.2)",
        );
    };
    check_refusal("before start()").await;
    let created = nodes
        .ask(0, Method::POST, "/collections/orders", ORDER)
        .await;
    check(
        created.0 == 201,
        "POST of an order at the leader",
        &created,
        "status 201, because the leader accepts writes (1.7)",
    );
    nodes.until_equal(1, 0..5).await;
    let read = nodes.get(1, "/collections/orders/1").await;
    check(
        read.0 == 200 && read.1["item"] == "tea",
        "GET of the order at the follower",
        &read,
        "status 200 and the order, which was replicated",
    );
    for (method, path) in [
        (Method::POST, "/collections/orders"),
        (Method::DELETE, "/collections/orders/1"),
    ] {
        let done = format!("{method} {path} at the follower");
        let refused = nodes.machines.ask(1, method, path, &[], ORDER).await;
        // The address may stand in the body or in a header.
        let right = refused.as_ref().is_ok_and(|answer| {
            answer.status() == 409 && format!("{answer:?}").contains(&address(0))
        });
        let refused = refused.map(|answer| (answer.status(), answer.into_body()));
        check(
            right,
            &done,
            &refused,
            "status 409 and the address of the leader",
        );
    }
    check_refusal("that is running").await;
    follower.manager.stop().await;
    check_refusal("after stop()").await;
    let leads = [0, 1].map(|node| {
        nodes
            .machines
            .node(node)
            .expect("it runs")
            .manager
            .is_leader()
    });
    check(
        leads == [true, false],
        "is_leader() of nodes 0 and 1",
        &leads,
        "[true, false], because node 0 is the leader",
    );
}

#[tokio::test(start_paused = true)]
async fn an_old_leader_ends_equal_to_the_new_one() {
    let mut nodes = Nodes::new(3);
    nodes.put_all(0..30).await;
    nodes.until_equal(1, 0..30).await;
    nodes.until_equal(2, 0..30).await;
    for (old, new) in [(0, 1), (1, 2)] {
        // No other node receives the last changes of the old leader.
        for id in 0..40 {
            nodes.put(old, id, &format!("only at {old}")).await;
        }
        nodes.machines.kill(old, 0);
        nodes.plan(|plan| {
            plan.follows = vec![Some(new); 3];
            plan.follows[new] = None;
        });
        for node in (0..3).filter(|&node| node != old) {
            nodes.restart(node, 0);
        }
        for id in 50..150 {
            let done = format!("put of order {id} at the new leader, node {new}");
            check(
                nodes.put(new, id, &format!("from {new}")).await,
                &done,
                &"an error",
                "success, because this node is now the leader",
            );
        }
        sleep(Duration::from_secs(3)).await;
        nodes.machines.start(old);
        let right = nodes.orders(new, 0..150).await;
        check(
            right.len() >= 130,
            "orders of the new leader",
            &right,
            "at least 130 orders, because the new leader had 30 and accepted 100 more",
        );
        for node in 0..3 {
            nodes.until_has(node, 0..150, &right, SAME_DATA).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_old_leader_without_writes_ends_equal_to_the_new_one() {
    let mut nodes = Nodes::new(2);
    nodes.put_all(0..5).await;
    nodes.until_equal(1, 0..5).await;
    nodes.machines.kill(0, 0);
    nodes.plan(|plan| plan.follows = vec![Some(1), None]);
    nodes.restart(1, 0);
    sleep(Duration::from_secs(1)).await;
    let kept = nodes.orders(1, 0..20).await.len();
    check(
        kept == 5,
        "number of orders of a follower that leads now",
        &kept,
        "5, because it must keep the orders that it got from the old leader",
    );
    // A new follower gets them too, although no write has begun the new leader's outbox.
    nodes.machines.burn(0);
    nodes.machines.start(0);
    let right = nodes.orders(1, 0..20).await;
    nodes.until_has(0, 0..20, &right, SAME_DATA).await;
    // It accepts no write. The next leader has a new disk, and other orders.
    nodes.machines.kill(1, 0);
    nodes.machines.burn(0);
    nodes.plan(|plan| plan.follows = vec![None, Some(0)]);
    nodes.machines.start(0);
    nodes.put_all(10..13).await;
    nodes.machines.start(1);
    sleep(Duration::from_secs(10)).await;
    let found: Vec<_> = nodes.orders(1, 0..20).await.into_keys().collect();
    check(
        found == [10, 11, 12],
        "orders of an old leader that accepted no write, 10 s after it returned as a follower",
        &found,
        "[10, 11, 12], because an old leader that returns as a follower must end up with the same data as the new leader (1.7)",
    );
    // The same for a leader with a single change, which no other node has received.
    let mut nodes = Nodes::new(2);
    nodes.machines.burn(1);
    nodes.put_all(0..1).await;
    nodes.plan(|plan| plan.follows = vec![Some(1), None]);
    (0..2).for_each(|node| nodes.restart(node, 0));
    nodes.put(1, 1, "tea").await;
    nodes
        .until_has(0, 0..2, &nodes.orders(1, 0..2).await, SAME_DATA)
        .await;
}

#[tokio::test(start_paused = true)]
async fn a_new_leader_passes_on_what_it_has_from_the_old_one() {
    let mut nodes = Nodes::new(3);
    nodes.machines.burn(2);
    nodes.put_all(0..30).await;
    nodes.until_equal(1, 0..30).await;
    nodes.machines.kill(0, 0);
    nodes.plan(|plan| plan.follows = vec![Some(1), None, Some(1)]);
    nodes.restart(1, 0);
    check(
        nodes.put(1, 30, "tea").await,
        "put of order 30 at the new leader",
        &"an error",
        "success, because this node is now the leader",
    );
    nodes.machines.start(2);
    let right = nodes.orders(1, 0..31).await;
    let rule = "If the leader had records before its first change, it must answer 410 to a request that has no \
                `after` parameter. The follower then fetches a snapshot. (1.7)";
    nodes.until_has(2, 0..31, &right, rule).await;
    check(
        right.len() == 31,
        "orders of the new leader",
        &right,
        "31 orders, because the new leader had 30 and accepted one more",
    );
}

#[tokio::test(start_paused = true)]
async fn who_leads_again_begins_another_history() {
    let mut nodes = Nodes::new(3);
    nodes.put_all(0..30).await;
    nodes.until_equal(1, 0..30).await;
    nodes.until_equal(2, 0..30).await;
    // Node 2 is down while node 1 leads, and starts again when node 0 leads again.
    nodes.machines.kill(2, 0);
    for (leader, other, ids) in [(1, 0, 20..60), (0, 1, 200..260)] {
        nodes.plan(|plan| {
            plan.follows = vec![Some(leader); 3];
            plan.follows[leader] = None;
        });
        nodes.restart(leader, 0);
        nodes.restart(other, 0);
        // The other node follows, and is down while the leader restarts and accepts its first writes.
        sleep(Duration::from_secs(3)).await;
        nodes.machines.kill(other, 0);
        nodes.restart(leader, 0);
        for id in ids {
            let done = format!("put of order {id} at node {leader}");
            check(
                nodes.put(leader, id, &format!("from {leader}")).await,
                &done,
                &"an error",
                "success, because this node is now the leader",
            );
        }
        nodes.machines.start(other);
        let right = nodes.orders(leader, 0..300).await;
        nodes.until_has(other, 0..300, &right, SAME_DATA).await;
    }
    nodes.machines.start(2);
    let right = nodes.orders(0, 0..300).await;
    let rule = "A node must start a new feed each time it goes from follower to leader. The node must then \
                answer 410 to a request for a position in the earlier feed. (1.7)";
    nodes.until_has(2, 0..300, &right, rule).await;
}

#[tokio::test(start_paused = true)]
async fn wrong_requests_are_refused() {
    let nodes = Nodes::new(2);
    for (method, path, body) in [
        (Method::POST, "/collections/orders", "{"),
        (Method::POST, "/collections/orders", r#"{"item": "tea"}"#),
        (Method::POST, "/collections/stars", "{}"),
        (Method::GET, "/collections/orders/77", ""),
        (Method::GET, "/collections/stars/1", ""),
    ] {
        let done = format!("{method} {path} {body}");
        let answer = nodes.ask(0, method, path, body).await;
        check(
            (400..500).contains(&answer.0),
            &done,
            &answer,
            "a 4xx status, because the request names no valid record or collection (1.7)",
        );
    }
    // Its status is left open, but such a change would stop every follower.
    nodes
        .ask(0, Method::DELETE, "/collections/stars/1", "")
        .await;
    let (_, changes) = nodes.get(0, CHANGES).await;
    let count = changes["changes"].as_array().map(Vec::len);
    check(
        count == Some(0),
        "changes after invalid requests",
        &changes,
        "no changes, because an invalid request must have no effect",
    );
}

fn requests() -> BoxedStrategy<Vec<leading::Call>> {
    use leading::Call;
    let orders = "/collections/orders";
    let requests = vec![
        (Method::POST, orders, "{"),
        (Method::POST, orders, ""),
        (Method::POST, orders, "null"),
        (Method::POST, orders, r#"{"item": "tea"}"#),
        (Method::POST, orders, r#"{"id": "1", "item": "tea"}"#),
        (Method::POST, "/collections/stars", "{}"),
        (
            Method::POST,
            "/collections/stars",
            r#"{"id": 1, "item": "tea"}"#,
        ),
        (Method::GET, "/collections/orders/77", ""),
        (Method::GET, "/collections/stars/1", ""),
        (Method::GET, "/health", ""),
    ];
    let request = |(method, path, body)| Call::Request { method, path, body };
    let call = prop_oneof![
        2 => (1..4_u64).prop_map(Call::Put),
        2 => (0..4_u64).prop_map(Call::Replace),
        2 => (0..4_u64).prop_map(Call::Delete),
        3 => (0..4_u64).prop_map(Call::GetOrder),
        6 => select(requests).prop_map(request),
        1 => Just(Call::GetCopy),
    ];
    // A delete of what is not there may count as a change.
    let absent = (Method::DELETE, "/collections/orders/77", "");
    vec(call, 1..20).prop_map(move |mut calls| {
        calls.push(request(absent.clone()));
        calls
    })
}

#[test]
fn clients_are_answered_as_by_the_reference() {
    testbed::compare("roles", 30, requests, |calls| {
        compare_leaders(calls, 100_000, &[])
    });
}

/// What happens to three nodes.
#[derive(Clone)]
enum Event {
    /// Orders at the leader. The followers may be cut off from it.
    Put {
        ids: u64,
        cut_off: bool,
    },
    Wait {
        seconds: u64,
    },
    /// Another node leads. The old leader starts again later.
    Lead {
        node: usize,
        late: bool,
    },
    Restart {
        node: usize,
    },
}

impl Debug for Event {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (text, is_more, more) = match self {
            Self::Put { ids, cut_off } => (
                format!("the leader puts or deletes the orders {ids} to {}", ids + 3),
                *cut_off,
                " while it is cut off",
            ),
            Self::Lead { node, late } => (
                format!("node (old leader + {node}) % 3 takes over as leader"),
                *late,
                ", and the old one stays down",
            ),
            Self::Wait { seconds } => return write!(f, "{seconds} s pass"),
            Self::Restart { node } => return write!(f, "node {node} crashes and restarts"),
        };
        write!(f, "{text}{}", if is_more { more } else { "" })
    }
}

fn events() -> BoxedStrategy<Vec<Event>> {
    let event = prop_oneof![
        4 => (0..8_u64, any::<bool>()).prop_map(|(ids, cut_off)| Event::Put { ids, cut_off }),
        3 => (1..4_u64).prop_map(|seconds| Event::Wait { seconds }),
        4 => (1..3_usize, any::<bool>()).prop_map(|(node, late)| Event::Lead { node, late }),
        1 => (0..3_usize).prop_map(|node| Event::Restart { node }),
    ];
    vec(event, 1..16)
}

/// Three nodes, of which one leads.
struct World {
    nodes: Nodes,
    leader: usize,
    /// A former leader that has not started again.
    away: Option<usize>,
    puts: u64,
}

const SAME_DATA: &str = "After a change of leader, every node must end up with the same data as the new leader, including an old \
     leader that returns as a follower. (1.7)";

impl World {
    async fn happen(&mut self, event: &Event) -> Result<(), BrokenRule> {
        match *event {
            Event::Put { ids, cut_off } => {
                if cut_off {
                    let others: Vec<_> = (0..3).filter(|node| *node != self.leader).collect();
                    self.nodes.machines.part(&[self.leader], &others);
                }
                for id in ids..ids + 4 {
                    self.puts += 1;
                    if self.puts.is_multiple_of(5)
                        && let Some(node) = self.nodes.machines.node(self.leader)
                    {
                        let _ = node.db.collection::<Order>().delete(&id.to_string()).await;
                        continue;
                    }
                    let item = format!("put {} at {}", self.puts, self.leader);
                    self.nodes.put(self.leader, id, &item).await;
                }
            }
            Event::Wait { seconds } => sleep(Duration::from_secs(seconds)).await,
            Event::Lead { node, late } => {
                let old = self.leader;
                self.leader = (old + node) % 3;
                let leader = self.leader;
                self.nodes.plan(|plan| {
                    plan.follows = vec![Some(leader); 3];
                    plan.follows[leader] = None;
                });
                self.nodes.machines.network().heal();
                for node in (0..3).filter(|node| *node != old) {
                    self.nodes.restart(node, 0);
                }
                self.nodes.machines.kill(old, 0);
                self.away = Some(old);
                if !late {
                    self.return_old_leader();
                }
            }
            Event::Restart { node } => {
                if self.away != Some(node) {
                    self.nodes.restart(node, 0);
                }
            }
        }
        Ok(())
    }

    fn return_old_leader(&mut self) {
        if let Some(old) = self.away.take() {
            self.nodes.machines.start(old);
        }
    }

    /// Ends all faults, and fails unless the data of all nodes become equal.
    async fn compare(&mut self) -> Result<(), BrokenRule> {
        self.nodes.machines.network().heal();
        self.return_old_leader();
        let right = self.nodes.orders(self.leader, 0..12).await;
        let start = Instant::now();
        loop {
            let mut different = None;
            for node in 0..3 {
                let found = self.nodes.orders(node, 0..12).await;
                if found != right {
                    different = Some((node, found));
                }
            }
            let Some((node, found)) = different else {
                return Ok(());
            };
            if start.elapsed() > Duration::from_secs(150) {
                return Err(BrokenRule {
                    what: format!("the orders of node {node}, 150 s after all faults have ended,"),
                    found: format!("{found:?}"),
                    expected: format!("{right:?}, as at the leader, node {}", self.leader),
                    rule: SAME_DATA,
                });
            }
            sleep(Duration::from_secs(1)).await;
        }
    }
}

#[test]
fn all_nodes_end_with_the_data_of_the_last_leader() {
    let name = "all_nodes_end_with_the_data_of_the_last_leader";
    testbed::compare(name, 30, events, |events| {
        let runtime = testbed::paused_runtime!();
        let mut world = runtime.run(async {
            let nodes = Nodes::new(3);
            nodes.put_all(0..4).await;
            nodes.until_equal(1, 0..4).await;
            World {
                nodes,
                leader: 0,
                away: None,
                puts: 0,
            }
        });
        let events: Vec<_> = events.iter().map(Some).chain([None]).collect();
        until_broken(&events, |event| {
            runtime.run(async {
                match event {
                    Some(event) => world.happen(event).await,
                    None => world.compare().await,
                }
            })
        })
    });
}
