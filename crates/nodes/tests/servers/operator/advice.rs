//! What the operator does about each message of a server.

use std::fs;

use http::Method;
use serde_json::Value;

use super::Operator;
use crate::trio::{Kind, others};
use crate::wait::retry;

impl Operator {
    /// Follows the servers' advice until all nodes are healthy, and show the same, expected data.
    pub(super) async fn recover(&mut self) {
        let result = retry(async || {
            self.follow_advice().await;
            for node in 0..3 {
                self.trio.check_health(node).await?;
            }
            for order in std::mem::take(&mut self.rescued_orders) {
                let path = "/collections/orders";
                let leader = self.trio.leader;
                self.trio.insist(leader, Method::POST, path, &order).await;
            }
            self.trio.check_agreement().await
        });
        if let Err(why) = result.await {
            panic!("{why}\n{}", self.trio.outputs());
        }
        self.right_folders = Default::default();
        self.lost.clear();
        self.stray_orders.clear();
    }

    /// Starts the nodes that are down, and acts once on each message that asks for something.
    pub(super) async fn follow_advice(&mut self) {
        let leader = self.trio.leader;
        for node in [leader].into_iter().chain(others(leader)) {
            match (self.trio.try_start(node).await, self.trio.kind) {
                (Err(error), _) => self.replace_folder(node, &error).await,
                (Ok(()), Kind::Feed) => self.help_follower(node).await,
                (Ok(()), Kind::Raft | Kind::Orders) => self.help_to_join(node).await,
            }
        }
    }

    async fn replace_folder(&mut self, node: usize, error: &str) {
        let reason = error.lines().find(|line| line.starts_with("error: "));
        self.log(&format!("node {node} says {}", reason.unwrap_or(error)));
        if let Some(folder) = self.right_folders[node].take() {
            return self.trio.put_back(node, folder);
        }
        assert!(self.lost.contains(&node), "node {node} is intact: {error}");

        self.trio.stop(node);
        self.trio.move_aside(node);
        if error.contains("Promote a follower") {
            for follower in others(node) {
                self.trio.start(follower).await;
            }
            let best = self.trio.best_follower().await;
            self.promote(best).await;
        } else if self.trio.kind == Kind::Feed {
            assert!(error.contains("an empty folder"), "no advice in: {error}");
        } else {
            assert!(error.contains("--rejoin"), "no advice in: {error}");
            self.trio.restart(node, "--rejoin").await;
        }
    }

    /// A node that waits says why in its responses.
    async fn help_to_join(&mut self, node: usize) {
        let reason = self.trio.reason_to_wait(node).await;
        if reason.contains("--accept-loss") {
            // The other node may be about to get its right folder back.
            if self.right_folders.iter().all(Option::is_none) {
                self.log(&format!("node {node} says {reason}"));
                assert_eq!(self.lost.len(), 2, "node {node} says {reason}");
                self.trio.accept_loss();
                self.trio.restart(node, "--rejoin --accept-loss").await;
            }
        } else if let Some((_, names)) = reason.split_once("; restart ") {
            for peer in others(node) {
                if names.contains(&format!("node {}", peer + 1)) {
                    self.trio.stop(peer);
                    let _ = self.trio.try_start(peer).await;
                }
            }
        }
    }

    /// If a follower refuses its leader, one of them has to give way. The operator keeps the
    /// history that was there first, and adds the other one's orders to it.
    async fn help_follower(&mut self, node: usize) {
        let output = self.trio.process(node).output();
        if !output.contains("does not follow") {
            return;
        }
        self.log(&format!("node {node} does not follow"));
        let mut has_strayed = false;
        for path in &self.stray_orders {
            has_strayed |= self.trio.read(node, path).await.is_some();
        }
        if !has_strayed {
            return self.promote(node).await;
        }

        let mut words = output.split_whitespace();
        let file = words.find(|word| word.ends_with(".jsonl"));
        let file = file.unwrap_or_else(|| panic!("no orders were saved: {output}"));
        for line in fs::read_to_string(file).unwrap().lines() {
            let order: Value = serde_json::from_str(line).unwrap();
            let path = format!("/collections/orders/{}", order["id"]);
            if self.stray_orders.contains(&path) {
                self.rescued_orders.push(order);
            }
        }
        self.trio.stop(node);
        self.trio.move_aside(node);
    }

    async fn promote(&mut self, node: usize) {
        self.log(&format!("node {node} is promoted"));
        self.trio.stop_all();
        self.trio.leader = node;
        let _ = self.trio.try_start(node).await;
    }
}
