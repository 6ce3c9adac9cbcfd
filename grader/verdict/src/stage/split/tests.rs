use super::{LIBRARY, Split, Suite};

fn split(files: &[(&str, &str)]) -> Option<Split> {
    let owned = |(path, text): &(&str, &str)| ((*path).to_owned(), (*text).to_owned());
    Split::new(&Suite {
        files: files.iter().map(owned).collect(),
        tests: Vec::new(),
    })
}

/// `expected` has the paths of the items that move to the library.
#[track_caller]
fn check_files(files: &[(&str, &str)], expected: &[&str]) {
    let split = split(files).expect("every module has a file");
    for part in [&split.independent, &split.dependent] {
        assert!(syn::parse_file(part).is_ok(), "not Rust:\n{part}");
    }
    let import = format!("pub use ::{LIBRARY}::");
    let imports = split.dependent.split(&import).skip(1);
    let moved: Vec<&str> = imports.filter_map(|rest| rest.split(';').next()).collect();
    assert_eq!(moved, expected);
}

#[track_caller]
fn check(root: &str, expected: &[&str]) {
    check_files(&[("mod.rs", root)], expected);
}

#[test]
fn an_item_stays_if_it_reaches_the_submission_through_other_items() {
    check(
        "use crate::Clock as Theirs;
         fn outer() { middle() }
         fn middle() { assert!(matches!(inner(), Some(_))) }
         fn inner() -> Option<Theirs> { None }
         fn imports_inside() { use self::{alone, inner}; }
         pub(crate) fn alone() -> std::time::Duration { Default::default() }",
        &["alone"],
    );
}

#[test]
fn of_a_file_that_is_included_twice_the_side_of_the_reference_moves() {
    check_files(
        &[
            ("mod.rs", "mod clocks;\nuse ::clock as reference;"),
            (
                "clocks.rs",
                r#"//! Both sides.
                   enum Call { Tick }
                   mod ours { use super::super::reference as api; include!("side.rs"); }
                   mod theirs { use crate as api; include!("side.rs"); }"#,
            ),
            ("side.rs", "pub struct Side(api::Clock, super::Call);"),
        ],
        &["clocks::Call", "clocks::ours::Side"],
    );
}

#[test]
fn variables_fields_and_variants_are_no_mentions_of_items_with_their_names() {
    check(
        "use crate::{Vote, config};
         enum Call { Vote }
         struct World { config: u8 }
         fn reads(config: World) -> u8 { config.config }
         fn calls() { let config = config(); }
         enum Holds { Vote(Vote) }",
        &["Call", "World", "reads"],
    );
}

#[test]
fn constants_are_mentioned_in_ranges_patterns_and_format_strings() {
    check(
        r#"const MOST: u8 = crate::MOST;
           fn range() { for _ in 0..MOST {} }
           fn pattern(count: u8) { if let MOST = count {} }
           fn format() { println!("{MOST:?}") }"#,
        &[],
    );
}

#[test]
fn a_type_or_trait_stays_where_the_orphan_rule_needs_it() {
    check(
        "struct Converts; impl Converts { fn theirs() -> crate::Id { todo!() } }
         trait Must { fn must(self); } impl Must for Option<crate::Id> { fn must(self) {} }
         fn calls_the_trait() { None.must() }
         struct Disk; impl crate::Storage for Disk {}
         trait Shown {} impl Shown for crate::Id {}",
        &["Disk", "Shown"],
    );
}

#[test]
fn macros_stay_with_their_users_and_a_function_stays_beside_a_module_of_its_name() {
    check(
        "macro_rules! theirs { () => { crate::Id } } fn expands() { theirs!(); }
         thread_local! { static NOW: u64 = 0; } fn now() { NOW.with(|_| ()) }
         mod cluster {} fn cluster() {}",
        &[],
    );
}

#[test]
fn the_library_is_public_and_has_no_trace_of_the_submission() {
    let root = "use crate::Id; use self::{inner::theirs, inner::Count};
                mod inner {
                    /// A count.
                    pub(super) struct Count(u8);
                    impl Count { fn zero() -> u8 { 0 } }
                    pub(super) fn theirs(_: super::Id) {}
                }";
    let library = split(&[("mod.rs", root)]).unwrap().independent;
    assert_eq!(
        library.split_whitespace().collect::<Vec<_>>().join(" "),
        "use self::inner::Count as Count; pub mod inner { /// A count. \
         pub struct Count( pub u8); impl Count { pub fn zero() -> u8 { 0 } } }"
    );
}

#[test]
fn a_missing_file_or_one_that_includes_itself_is_not_split() {
    assert!(split(&[("mod.rs", "mod gone;")]).is_none());
    assert!(split(&[("mod.rs", r#"include!("mod.rs");"#)]).is_none());
}
