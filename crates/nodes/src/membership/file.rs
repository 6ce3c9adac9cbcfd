//! The file that holds a node's card.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use super::card::Card;
use super::migrate;
use crate::folder::Folder;
use crate::storage;

/// Nodes without the file count as upgraded, and accept each other, but no empty node.
const FORGET: &str = "\
The data beside this file may be intact, and the last copy, so keep it. Stop all nodes, delete only
this file from each of their folders, and start them again. But if a node has lost its data, or has
yet to join, give it an empty folder and --rejoin, because its own would then count as intact.";

pub(super) struct CardFile {
    path: PathBuf,
    /// What the file holds, which falls behind while the disk is full.
    stored: Option<Card>,
}

impl CardFile {
    /// Reads the card of `node`, which is one of `size` nodes. A folder without data has none.
    pub(super) fn read(
        folder: &Folder,
        node: usize,
        size: usize,
    ) -> Result<(Self, Option<Card>), String> {
        let path = folder.data_file().with_extension("cluster");
        let damaged = |why: &str| format!("{} is damaged: {why}\n{FORGET}", path.display());
        let mut stored = None;
        let card = match fs::read(&path) {
            // The file says nothing about the data that replaces a deleted data file.
            _ if !folder.had_data() => None,
            Ok(bytes) => match serde_json::from_slice::<Card>(&bytes) {
                Ok(card) if (card.node, card.size) != (node, size) => {
                    let why = format!("it belongs to node {} of {}", card.node, card.size);
                    return Err(damaged(&why));
                }
                Ok(card) => Some(stored.insert(card).clone()),
                Err(error) => {
                    let card = migrate::from_founders(&bytes, node, size);
                    Some(card.ok_or_else(|| damaged(&error.to_string()))?)
                }
            },
            Err(error) if error.kind() == ErrorKind::NotFound => {
                Some(migrate::from_nothing(node, size))
            }
            Err(error) => return Err(format!("{}: {error}", path.display())),
        };
        Ok((Self { path, stored }, card))
    }

    pub(super) fn folder(&self) -> &Path {
        self.path.parent().expect("the file is in a folder")
    }

    pub(super) fn stored(&self) -> Option<&Card> {
        self.stored.as_ref()
    }

    /// Stores `card`, unless the file already holds it.
    pub(super) fn save(&mut self, card: &Card) -> Result<(), String> {
        if self.stored() != Some(card) {
            let json = serde_json::to_string(card).expect("a card is plain data") + "\n";
            storage::write_atomically(&self.path, json.as_bytes())
                .map_err(|error| format!("cannot write {}: {error}", self.path.display()))?;
            self.stored = Some(card.clone());
        }
        Ok(())
    }
}
