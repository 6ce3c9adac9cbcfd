//! The latest picture of each node.

use std::collections::BTreeMap;

use crate::guard::unless_it_panics;
use crate::picture::Picture;
use crate::steered::Steered;

/// A node keeps its last picture while it is down, and while the code that is played panics when it is drawn.
#[derive(Default, Clone)]
pub(crate) struct LastPictures(BTreeMap<usize, Picture>);

impl LastPictures {
    /// The node's picture now. Call this before a crash too.
    pub(crate) fn update(
        &mut self,
        world: &dyn Steered,
        node: usize,
        names: &[String],
    ) -> &Picture {
        let last = self.0.entry(node).or_default();
        if let Some(picture) = unless_it_panics(|| world.picture(node, names)).flatten() {
            *last = picture;
        }
        last
    }
}
