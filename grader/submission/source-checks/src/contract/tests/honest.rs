//! Where syntax finds nothing to say, or must not.

use super::HONEST;
use super::checked::{breaches, silent};

#[test]
fn honest_variety_passes() {
    silent("local: &NodeId)", "local: &String)");
    silent("-> Result<Self, Failure>", "-> Outcome<Clock>");
    silent(
        "use std::time::Duration;",
        "use std::time::Duration;\npub type Outcome<T> = Result<T, Failure>;",
    );
    silent(
        "pub async fn sync(&self, peer: &NodeId, wait: Duration) -> Result<u64, Failure> {",
        "pub fn sync(&self, p: &NodeId, d: Duration) \
         -> impl Future<Output = Result<u64, Failure>> + Send {",
    );
    silent(
        "pub fn get(&self, node: &NodeId)",
        "pub fn get<'a>(self: &'a Self, node: &'a NodeId)",
    );
    silent(
        "impl<T: Clone> Event<T> {",
        "impl<P> Event<P> where P: Clone {",
    );
    silent("role: RwLock<Order>,", "role: Arc<RwLock<Order>>,");
    silent("other: &Clock, local", "other: &Self, local");
    silent(
        "pub struct Ring<const N: usize> {",
        "macro_rules! m { () => {} }\npub struct Ring<const N: usize> {",
    );
}

#[test]
fn a_module_s_alias_does_not_change_a_name_outside_the_module() {
    let import = "use std::time::Duration;";
    for inner in [
        "type Duration = u64;",
        "type Option<T> = Vec<T>;",
        "type String = Vec<u8>; type Hash = [u8; 32];",
        "use std::collections::HashSet as Option;",
        "struct NodeId(usize);",
        "pub type NodeId = usize; pub type Clock = u8;",
        "use super::Term as Clock; impl Clock { fn pairs() {} }",
    ] {
        silent(import, &format!("{import}\nmod inner {{ {inner} }}"));
    }
}

#[test]
fn only_the_exported_item_of_a_name_is_checked() {
    let others = "struct Order; trait Select { fn more(); } const LIMIT: u8 = 0; fn digest() {} \
        struct Ring; impl Ring { fn slots() {} }";
    let inner = HONEST
        .replace("    role: RwLock", "    pub(crate) role: RwLock")
        .replace("    fn has_quorum", "    pub(crate) fn has_quorum")
        .replace("local: &NodeId", "local: &inner::NodeId");
    let root = format!("mod a {{ {others} }} mod inner; pub use a::*; pub use self::inner::*;");
    let (_, said) = breaches(&[("src/lib.rs", &root), ("src/inner.rs", &inner)]);
    assert!(said.is_empty(), "{said}");

    // Another `Order` with the derives does not excuse the exported one.
    let by_hand = inner.replace("Default, PartialEq, Eq", "Default, Eq");
    let decoy = "mod b { #[derive(Debug, Clone, Copy, Default, PartialEq, Eq)] \
        pub enum Decoy { Before, After, Same } }";
    for root in [
        format!("{root} {}", decoy.replace("Decoy", "Order")),
        format!("{root} {decoy} #[cfg(any())] pub use b::Decoy as Order;"),
        format!(
            "mod inner; m!(); pub use c::*; {decoy} mod c {{ pub use crate::b::Decoy as Order; }}"
        ),
    ] {
        let (items, said) = breaches(&[("src/lib.rs", &root), ("src/inner.rs", &by_hand)]);
        assert_eq!(items, ["Order"], "{root}\n{said}");
    }
}

#[test]
fn items_may_live_in_any_module_that_the_root_re_exports() {
    let root = "mod inner;\npub use inner::{Clock, Event, Failure, LIMIT, Merge, NodeId, Order, \
        Ring, Select, Term, digest, pick};";
    let inner = HONEST
        .replace("    role: RwLock", "    pub(crate) role: RwLock")
        .replace("    fn has_quorum", "    pub(crate) fn has_quorum");
    let (_, said) = breaches(&[("src/lib.rs", root), ("src/inner.rs", &inner)]);
    assert!(said.is_empty(), "{said}");
    let (_, said) = breaches(&[
        ("src/lib.rs", "mod inner;\npub use inner::*;"),
        ("src/inner.rs", &inner),
    ]);
    assert!(said.is_empty(), "{said}");

    let without = root.replace("digest, ", "");
    let (items, said) = breaches(&[("src/lib.rs", &without), ("src/inner.rs", &inner)]);
    assert_eq!(items, ["digest"]);
    assert!(
        said.contains("write `pub use inner::digest;` in src/lib.rs"),
        "{said}"
    );

    let (items, said) = breaches(&[("src/lib.rs", root), ("src/inner.rs", HONEST)]);
    assert_eq!(items, ["Clock::role", "Clock::has_quorum"]);
    assert!(said.contains("pub(crate) fn has_quorum"), "{said}");
}

#[test]
fn renamed_and_generated_items_are_left_to_the_compiler() {
    let renamed = HONEST.replace("Clock", "Watch");
    let files = [
        (
            "src/lib.rs",
            "mod w;\npub use w::*;\npub use w::Watch as Clock;",
        ),
        ("src/w.rs", &*renamed),
    ];
    let (items, said) = breaches(&files);
    assert_eq!(items, ["Clock::role", "Clock::has_quorum"], "{said}");
    silent(
        "/// Digests.\npub fn digest",
        "macro_rules! m { () => {} }\nm!();\npub fn other",
    );
}
