//! A running `ReplicationManager`, on a paused clock of its own.

use std::cell::{Ref, RefCell};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use replication_manager::{
    HeartbeatReply, HeartbeatRequest, NodeConfig, NodeId, ReplicationConfig, ReplicationManager,
    ReplicationMode,
};
use stories::{Calls, Tasks};
use testbed::ms;

use super::status::Status;
use super::transport::Transport;

pub(crate) struct Server {
    manager: Rc<ReplicationManager>,
    pub(super) transport: Arc<Transport>,
    /// A copy, because reading the manager's state can run its tasks.
    status: RefCell<Status>,
    tasks: Tasks,
}

impl Server {
    pub(super) fn start(id: u64, node_count: u64) -> Self {
        let tasks = Tasks::default();
        let transport = Arc::new(Transport {
            calls: Calls::new(0),
            heartbeats: Calls::new(0),
        });
        let manager = ReplicationManager::with_client(config(id, node_count), transport.clone());
        let manager = tasks
            .block_on(manager)
            .expect("`with_client` should accept a valid configuration");
        let server = Self {
            status: RefCell::new(tasks.block_on(Status::of(&manager))),
            manager: Rc::new(manager),
            transport,
            tasks,
        };
        server.spawn(async |manager| {
            manager.start().await.expect("a new manager should start");
            // The manager ends with this task, so that its destructor can use the runtime.
            std::future::pending().await
        });
        server
    }

    pub(super) fn spawn(&self, task: impl AsyncFnOnce(&ReplicationManager) + 'static) {
        let manager = Rc::clone(&self.manager);
        self.tasks.spawn(async move { task(&manager).await });
    }

    pub(super) fn run_for(&self, time: Duration) {
        self.tasks.run_for(time);
    }

    pub(super) fn on_heartbeat(&self, request: HeartbeatRequest) -> HeartbeatReply {
        let reply = self.tasks.block_on(self.manager.on_heartbeat(request));
        self.update_status();
        reply
    }

    pub(super) fn status(&self) -> Ref<'_, Status> {
        self.status.borrow()
    }

    pub(super) fn update_status(&self) {
        let status = self.tasks.block_on(Status::of(&self.manager));
        self.status.replace(status);
    }
}

fn config(id: u64, node_count: u64) -> ReplicationConfig {
    let nodes = (1..=node_count).map(|id| NodeConfig {
        id: NodeId(id),
        address: format!("127.0.0.1:{}", 7000 + id),
        priority: 100 - id as u32,
    });
    ReplicationConfig {
        node_id: NodeId(id),
        nodes: nodes.collect(),
        mode: ReplicationMode::SemiSync,
        heartbeat_interval: ms(100),
        election_timeout: ms(500),
        max_lag_bytes: 1 << 20,
        sync_timeout: ms(2_000),
    }
}
