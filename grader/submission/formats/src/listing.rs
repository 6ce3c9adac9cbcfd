//! The numbers of the exercises, and the table that `list` prints in a checkout and in a workspace.

use crate::outline::Outline;

/// Whether `typed` means the exercise number `id`. Case and leading zeros do not matter, so `ex7`
/// means `EX07`.
pub fn is_same_number(id: &str, typed: &str) -> bool {
    let split = |text: &str| {
        let (letters, digits) = text.split_at(text.find(|c: char| c.is_ascii_digit())?);
        Some((letters.to_ascii_lowercase(), digits.parse::<u32>().ok()?))
    };
    id.eq_ignore_ascii_case(typed) || split(id).is_some_and(|id| Some(id) == split(typed))
}

/// Returns a table of the `exercises`, grouped by the parts of the `outline`. Each exercise is
/// given as its number, its package and its title.
pub fn table(exercises: &[[&str; 3]], outline: &Outline) -> String {
    let [id_width, package_width, title_width] = [0, 1, 2].map(|column| {
        let widths = exercises.iter().map(|row| row[column].chars().count());
        widths.max().unwrap_or(0)
    });
    let mut text = String::new();
    let mut current_part = None;
    for [id, package, title] in exercises {
        let placement = outline.placement(package);
        let part = placement.and_then(|placement| placement.part.as_deref());
        if part != current_part {
            text += &format!("\n{}\n", part.unwrap_or("Other exercises"));
            current_part = part;
        }
        let kind = if placement.is_some_and(|placement| placement.core) {
            "core"
        } else {
            ""
        };
        let row = format!("{id:id_width$}  {package:package_width$}  {title:title_width$}  {kind}");
        text += &format!("  {}\n", row.trim_end());
    }
    text.trim_start_matches('\n').to_owned()
}

#[cfg(test)]
mod tests {
    use super::is_same_number;

    #[test]
    fn only_case_and_leading_zeros_are_ignored() {
        for (id, typed, expected) in [
            ("EX07", "ex7", true),
            ("EX00", "EX0", true),
            ("C1", "c01", true),
            ("5.2.11-a", "5.2.11-A", true),
            ("5.2.11-a", "raft", false),
            ("EX00", "EX", false),
            ("EX10", "EX1", false),
            ("EX07", "7", false),
        ] {
            assert_eq!(is_same_number(id, typed), expected, "{id} and {typed}");
        }
    }
}
