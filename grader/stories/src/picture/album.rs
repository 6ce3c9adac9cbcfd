//! The latest picture of each node.

use std::collections::BTreeMap;

use super::Picture;
use crate::guard::unless_it_panics;
use crate::steered::Steered;

/// A node keeps its last picture while it is down, and while the code that is played panics when it is drawn.
#[derive(Default, Clone)]
pub(crate) struct Album(BTreeMap<usize, Picture>);

impl Album {
    /// The node's picture now. Call this before a crash too.
    pub(crate) fn take(&mut self, world: &dyn Steered, node: usize, names: &[String]) -> &Picture {
        let last = self.0.entry(node).or_default();
        if let Some(picture) = unless_it_panics(|| world.picture(node, names)).flatten() {
            *last = picture;
        }
        last
    }
}
