//! A line of `mutants/survivors.txt`, which says why a generated mutant passes every test.

pub const SURVIVORS_FILE: &str = "mutants/survivors.txt";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SurvivorKind {
    /// No caller can see the change.
    Equivalent,
    /// A caller can see it, and the handout allows it.
    Unspecified,
    /// A test should reject it.
    Gap,
}

pub struct Survivor<'a> {
    pub name: &'a str,
    pub kind: SurvivorKind,
    pub reason: &'a str,
}

impl<'a> Survivor<'a> {
    /// Reads `MUTANT: KIND: REASON`. The first kind in the line counts, since the reason may
    /// mention another.
    pub fn parse(line: &'a str) -> Option<Self> {
        let kinds = [
            (": equivalent: ", SurvivorKind::Equivalent),
            (": unspecified: ", SurvivorKind::Unspecified),
            (": gap: ", SurvivorKind::Gap),
        ];
        let readings = kinds.into_iter().filter_map(|(marker, kind)| {
            let (name, reason) = line.split_once(marker)?;
            Some(Self { name, kind, reason })
        });
        readings.min_by_key(|survivor| survivor.name.len())
    }
}
