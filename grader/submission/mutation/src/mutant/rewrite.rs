//! Updates the `Killed by`, `Dies by` and `Costs` fields in a mutant's header.

use formats::text::fill;

use super::header::{COSTS, Cost, DIES_BY, DiesBy, KILLED_BY, known_key, lines};

/// The longest line of a header.
const WIDTH: usize = 100;

/// Returns the `text` of a mutant's file with these fields replaced. They go where `Killed by` was,
/// or else at the end of the header.
pub fn with_fields(text: &str, killed_by: &[String], dies_by: DiesBy, costs: Cost) -> String {
    // Copy the header without the old fields and their continuation lines.
    let mut header: Vec<&str> = Vec::new();
    let mut place = None;
    let mut is_dropped = false;
    let length = lines(text).count();
    for line in lines(text) {
        let bare = line.trim();
        if bare.is_empty() {
            is_dropped = false;
        } else if let Some((key, _)) = known_key(bare) {
            is_dropped = [KILLED_BY, DIES_BY, COSTS].contains(&key);
            if key == KILLED_BY {
                place = Some(header.len());
            }
        }
        if !is_dropped {
            header.push(line);
        }
    }
    // Insert the new fields before the blank line that ends a patch's header.
    let end = header.iter().rposition(|line| !line.trim().is_empty());
    let end = end.map_or(0, |last| last + 1);
    let fields = fields(killed_by, dies_by, costs);
    let mut new: Vec<&str> = fields.iter().map(String::as_str).collect();
    let place = place.unwrap_or_else(|| {
        new.insert(0, "");
        end
    });
    header.splice(place..place, new);
    let rest = text.lines().skip(length);
    let mut out = String::with_capacity(text.len());
    for line in header.into_iter().chain(rest) {
        out.push_str(line);
        out.push('\n');
    }
    out
}

fn fields(killed_by: &[String], dies_by: DiesBy, costs: Cost) -> Vec<String> {
    let named = format!("{KILLED_BY}: {}", killed_by.join(", "));
    let mut fields = fill(named.split(' '), WIDTH);
    match dies_by {
        DiesBy::Assertion => {}
        DiesBy::Panic => fields.push(format!("{DIES_BY}: panic")),
        DiesBy::Timeout => fields.push(format!("{DIES_BY}: timeout")),
    }
    fields.push(format!("{COSTS}: {}", costs.word()));
    fields
}

#[cfg(test)]
mod tests {
    use super::{Cost, DiesBy, with_fields};

    #[test]
    fn new_fields_take_the_place_of_the_old_ones() {
        let text = "# T\n\nKilled by: a::b,\na::c\nCosts: slight\nBreaks: a rule\n";
        let tests = ["a::d".to_owned()];
        assert_eq!(
            with_fields(text, &tests, DiesBy::Panic, Cost::Fails),
            "# T\n\nKilled by: a::d\nDies by: panic\nCosts: fails\nBreaks: a rule\n"
        );
    }

    #[test]
    fn the_diff_of_a_patch_stays_as_it_is() {
        let diff = "--- a/src/lib.rs\n+++ b/src/lib.rs\n@@ -1 +1 @@\n-Killed by: x\n+Costs: y\n";
        let fields = |fields: &str| format!("# T\n\nWhat is wrong: w\n\n{fields}\n{diff}");
        let tests = ["a::d".to_owned()];
        let after = fields("Killed by: a::d\nCosts: slight\n");
        for before in ["", "Killed by: a::b,\na::c\n"] {
            let text = fields(before).replace("\n\n\n", "\n\n");
            assert_eq!(
                with_fields(&text, &tests, DiesBy::Assertion, Cost::Slight),
                after,
                "{before}"
            );
        }
    }
}
