//! Quorums: how many nodes must answer.

// solution
use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;

// end solution
use crate::OrderError;

/// Nodes of which a quorum must answer.
#[derive(Debug, Clone, Copy)]
pub struct QuorumCluster {
    // solution
    write_quorum: usize,
    read_quorum: usize,
    // end solution
}

impl QuorumCluster {
    /// Panics with "W + R must be greater than N for consistency!" if a read could miss a write.
    pub fn new(node_count: usize, write_quorum: usize, read_quorum: usize) -> Self {
        assert!(
            write_quorum + read_quorum > node_count,
            "W + R must be greater than N for consistency!"
        );
        Self {
            write_quorum,
            read_quorum,
        }
    }

    /// Waits for all nodes at once. Returns the number of confirmations as soon as they are a
    /// quorum.
    pub async fn write<F: Future<Output = bool>>(
        &self,
        nodes: Vec<F>,
    ) -> Result<usize, OrderError> {
        let nodes = nodes.into_iter().map(async |node| node.await.then_some(()));
        let confirmed = first_answers(self.write_quorum, nodes).await.len();
        if confirmed < self.write_quorum {
            return Err(OrderError::WriteQuorum(confirmed, self.write_quorum));
        }
        Ok(confirmed)
    }

    /// Asks all nodes at once, and returns the answers as soon as they are a quorum. A future that
    /// returns `None` stands for a node that did not answer.
    pub async fn read<T, F: Future<Output = Option<T>>>(
        &self,
        nodes: Vec<F>,
    ) -> Result<Vec<T>, OrderError> {
        let answers = first_answers(self.read_quorum, nodes).await;
        if answers.len() < self.read_quorum {
            return Err(OrderError::ReadQuorum(answers.len(), self.read_quorum));
        }
        Ok(answers)
    }
}

// solution
async fn first_answers<T>(
    enough: usize,
    nodes: impl IntoIterator<Item = impl Future<Output = Option<T>>>,
) -> Vec<T> {
    let mut asked: FuturesUnordered<_> = nodes.into_iter().collect();
    let mut answers = Vec::new();
    while answers.len() < enough {
        match asked.next().await {
            Some(answer) => answers.extend(answer),
            None => break,
        }
    }
    answers
}
// end solution
