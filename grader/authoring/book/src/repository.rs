//! The address of the course's repository, which the pages show if the build's settings have it.

/// mdBook's setting `git-repository-url`. mdBook reads this variable too, and links every page to
/// the repository.
const URL_VARIABLE: &str = "MDBOOK_OUTPUT__HTML__GIT_REPOSITORY_URL";
const LINK_TEXT: &str = "the course's repository";

/// Fills in `{{repository}}` and `{{clone}}` in a page of HTML or Markdown.
pub(super) fn fill(page: &str) -> String {
    fill_with(page, std::env::var(URL_VARIABLE).ok().as_deref())
}

/// Without an address, `{{repository}}` becomes plain words, and a line with `{{clone}}` is left
/// out.
fn fill_with(page: &str, address: Option<&str>) -> String {
    let address = address.map(|it| it.trim().trim_end_matches('/'));
    let Some(address) = address.filter(|it| is_plain_web_address(it)) else {
        let lines = page.split_inclusive('\n');
        let page: String = lines.filter(|line| !line.contains("{{clone}}")).collect();
        return page.replace("{{repository}}", LINK_TEXT);
    };

    let name = address.rsplit('/').next().unwrap_or(address);
    let folder = name.trim_suffix(".git");
    let link = format!("<a href=\"{address}\">{LINK_TEXT}</a>");
    page.replace("{{clone}}", &format!("git clone {address} && cd {folder}"))
        .replace("{{repository}}", &link)
}

/// Readers paste the address into a shell, so it must need no quotes. This also keeps a password
/// out of the command.
fn is_plain_web_address(address: &str) -> bool {
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || "-._~:/%".contains(letter);
    matches!(address.split_once("://"), Some(("http" | "https", rest)) if rest.contains('/'))
        && address.chars().all(is_plain)
}

#[cfg(test)]
mod tests {
    use super::fill_with;

    const PAGE: &str = "Clone {{repository}}.\n$ {{clone}}\n$ cargo xtask start\n";

    #[test]
    fn an_address_becomes_a_link_and_a_command() {
        for address in ["https://example.org/a/b", "https://example.org/a/b.git"] {
            let expected = format!(
                "Clone <a href=\"{address}\">the course's repository</a>.\n$ git clone \
                 {address} && cd b\n$ cargo xtask start\n"
            );
            assert_eq!(fill_with(PAGE, Some(&format!("{address}/"))), expected);
        }
    }

    #[test]
    fn without_a_usable_address_the_page_has_no_link_and_no_command() {
        for address in [
            None,
            Some(""),
            Some("https://example.org"),
            Some("https://example.org/a b"),
            Some("https://example.org/a\"><b>"),
            Some("https://ada:secret@example.org/a"),
            Some("git@example.org:a/b.git"),
        ] {
            let expected = "Clone the course's repository.\n$ cargo xtask start\n";
            assert_eq!(fill_with(PAGE, address), expected, "{address:?}");
        }
    }
}
