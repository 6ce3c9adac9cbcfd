//! The latest picture of each node.

use std::collections::BTreeMap;

use crate::guard::unless_it_panics;
use crate::picture::Picture;
use crate::steered::Steered;

/// Remembers each node's picture, to show it while the node is down or panics on being drawn.
#[derive(Default, Clone)]
pub(crate) struct LastPictures(BTreeMap<usize, Picture>);

impl LastPictures {
    /// Redraws the node if possible, and returns its latest picture. Call this just before a crash
    /// too.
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
