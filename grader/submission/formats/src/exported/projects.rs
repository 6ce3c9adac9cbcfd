//! The lines that a student's own project needs in the workspace's `Cargo.toml`.
//!
//! These functions only ever insert text. They do without a TOML library, which every student's
//! first command would have to compile.

/// The folder of a workspace that holds the student's own projects.
pub const PROJECTS: &str = "projects";

/// Projects are listed below this member. No export changes this line or the next, so git can
/// merge a student's new project with an instructor's new exercise.
pub const PROJECT_ANCHOR: &str = "\"tools/student\",";

/// Returns a workspace's `manifest` with the project `name` among its members, or `None` if it has
/// no list of members.
pub fn with_project(manifest: &str, name: &str) -> Option<String> {
    let settings = parse_settings(manifest);
    let members = settings
        .iter()
        .find(|setting| setting.key == "workspace.members")?;
    let list_start = members.offset + manifest[members.offset..].find('[')? + 1;

    let mut position = list_start;
    let mut line_start = list_start;
    for line in manifest[list_start..].split_inclusive('\n') {
        if without_comment(line).contains(']') {
            break;
        }
        if without_comment(line) == PROJECT_ANCHOR {
            position = line_start + line.trim_end().len();
        }
        line_start += line.len();
    }

    let (before, after) = manifest.split_at(position);
    let entry = if without_comment(after.lines().next()?).is_empty() {
        format!("{}    \"{PROJECTS}/{name}\",", line_ending(manifest))
    } else {
        format!("\"{PROJECTS}/{name}\", ")
    };
    Some(format!("{before}{entry}{after}"))
}

/// Returns a workspace's `manifest` with settings that optimise a project's `package` and the
/// simulator in tests. Both need it, because the simulator's generic code is compiled as a part of
/// the project. A level that the student has chosen stays as it is.
pub fn with_optimised_tests(manifest: &str, package: &str) -> String {
    let settings = parse_settings(manifest);
    let mut text = manifest.to_owned();
    for package in ["testbed", package] {
        if !settings
            .iter()
            .any(|setting| setting.decides_test_profile(package))
        {
            let table = format!("\n[profile.test.package.{package}]\nopt-level = 2\n");
            text += &table.replace('\n', line_ending(manifest));
        }
    }
    text
}

/// Returns the name of the package that a project's `manifest` describes.
pub fn package_name(manifest: &str) -> Option<&str> {
    let settings = parse_settings(manifest);
    let name = settings
        .iter()
        .find(|setting| setting.key == "package.name")?;
    Some(name.value.trim_matches(['"', '\'']))
}

/// A line of a manifest that begins a table or sets a key.
struct Setting<'a> {
    /// The full key without quotes or spaces, such as `workspace.members`.
    key: String,
    /// The first line of the value. It is empty for the header of a table.
    value: &'a str,
    /// The position of the line in the manifest, in bytes.
    offset: usize,
}

impl Setting<'_> {
    /// Whether a new table `[profile.test.package.PACKAGE]` would override or repeat this setting.
    fn decides_test_profile(&self, package: &str) -> bool {
        let key = format!("{}.", self.key);
        let table = format!("profile.test.package.{package}.");
        // TOML does not allow adding to an inline table later.
        let is_inline_parent = table.starts_with(&key) && self.value.starts_with('{');
        let inherited = format!("profile.dev.package.{package}");
        let sets_level = ["profile.dev", "profile.test", &inherited]
            .iter()
            .any(|profile| {
                self.key == format!("{profile}.opt-level")
                    || self.key == *profile && self.value.contains("opt-level")
            });
        key.starts_with(&table) || is_inline_parent || sets_level
    }
}

fn parse_settings(manifest: &str) -> Vec<Setting<'_>> {
    let normalise_key = |key: &str| key.replace(['[', ']', '"', '\'', ' ', '\t'], "");
    let mut settings = Vec::new();
    let mut table = String::new();
    let mut offset = 0;
    for line in manifest.split_inclusive('\n') {
        let code = without_comment(line.trim_start_matches('\u{feff}'));
        if code.starts_with('[') {
            let key = normalise_key(code);
            table = format!("{key}.");
            settings.push(Setting {
                key,
                value: "",
                offset,
            });
        } else if let Some((key, value)) = code.split_once('=') {
            let key = format!("{table}{}", normalise_key(key));
            settings.push(Setting {
                key,
                value: value.trim(),
                offset,
            });
        }
        offset += line.len();
    }
    settings
}

fn without_comment(line: &str) -> &str {
    line.split_once('#').map_or(line, |(code, _)| code).trim()
}

fn line_ending(text: &str) -> &'static str {
    if text.contains("\r\n") { "\r\n" } else { "\n" }
}

#[cfg(test)]
mod tests {
    use super::{with_optimised_tests, with_project};

    #[test]
    fn a_project_is_added_to_any_form_of_the_list() {
        // The `@` marks where the entry is expected.
        for (manifest, entry) in [
            ("[workspace]\nmembers=[@'a']", "\"projects/p\", "),
            ("workspace.'members' = [@]", "\"projects/p\", "),
            (
                "\u{feff}[ workspace ]\r\n# members = []\r\n  members = [@\r\n]\r\n",
                "\r\n    \"projects/p\",",
            ),
            (
                "[workspace]\nmembers = [\n\"a\", # [1]\n\"tools/student\", # given@\n]",
                "\n    \"projects/p\",",
            ),
            (
                "[workspace]\nmembers = [@\n]\ndefault-members = [\n\"tools/student\",\n]",
                "\n    \"projects/p\",",
            ),
        ] {
            let actual = with_project(&manifest.replace('@', ""), "p");
            assert_eq!(actual, Some(manifest.replace('@', entry)));
        }
        assert_eq!(
            with_project("[workspace.metadata]\nmembers = []", "p"),
            None
        );
    }

    #[test]
    fn tests_are_optimised_unless_the_student_has_chosen_a_level() {
        for (manifest, expected) in [
            (
                "[profile.dev.package]\ntestbed = { debug = false }",
                &["testbed", "p"][..],
            ),
            ("[profile.release]\nopt-level = 2", &["testbed", "p"]),
            (
                "[profile.test.package.paxos]\nopt-level = 2",
                &["testbed", "p"],
            ),
            ("[profile.test.package.\"p\"]", &["testbed"]),
            ("[profile.dev.package]\ntestbed = { opt-level = 3 }", &["p"]),
            ("[profile.test]\npackage = { other.debug = true }", &[]),
            ("[profile]\ndev.opt-level = 3", &[]),
        ] {
            let text = with_optimised_tests(manifest, "p");
            let added: Vec<&str> = text[manifest.len()..]
                .lines()
                .filter_map(|line| {
                    line.strip_prefix("[profile.test.package.")?
                        .strip_suffix(']')
                })
                .collect();
            assert_eq!(added, expected, "{manifest}");
            assert_eq!(with_optimised_tests(&text, "p"), text);
        }
    }
}
