//! All files of a suite as one text. A file that is included for both sides of a comparison is then two sets of items.

use syn::spanned::Spanned;

use rules::source::{Edit, Files, apply};

/// Files that include each other end here.
const DEPTH_MAX: usize = 16;

/// The text of `mod.rs`, with the text of each module and of each `include!` between items in its place.
pub(super) fn flatten(files: &Files) -> Option<String> {
    expand(files, "mod.rs", "", 0)
}

/// `children` is the folder of the modules that the file declares: empty, or with a slash at its end.
fn expand(files: &Files, path: &str, children: &str, depth: usize) -> Option<String> {
    let text = files.get(path).filter(|_| depth < DEPTH_MAX)?;
    let file = syn::parse_str::<syn::File>(text).ok()?;
    let folder = &path[..path.rfind('/').map_or(0, |slash| slash + 1)];
    let mut edits = Vec::new();
    let mut bodies = vec![(&file.items, children.to_owned())];
    while let Some((items, children)) = bodies.pop() {
        for item in items {
            match item {
                syn::Item::Mod(module) => {
                    let stem = format!("{children}{}", module.ident);
                    let inner = format!("{stem}/");
                    if let Some((_, items)) = &module.content {
                        bodies.push((items, inner));
                        continue;
                    }
                    let mut paths = [format!("{stem}.rs"), format!("{inner}mod.rs")].into_iter();
                    let path = paths.find(|path| files.contains_key(path))?;
                    let body = expand(files, &path, &inner, depth + 1)?;
                    let semicolon = module.semi?.span.byte_range();
                    edits.push(Edit::replace(semicolon, format!(" {{\n{body}\n}}")));
                }
                syn::Item::Macro(call) if call.mac.path.is_ident("include") => {
                    let name = call.mac.parse_body::<syn::LitStr>().ok()?.value();
                    let body = expand(files, &format!("{folder}{name}"), folder, depth + 1)?;
                    let range = call.span().byte_range();
                    edits.push(Edit::replace(range, format!("\n{body}\n")));
                }
                _ => {}
            }
        }
    }
    Some(apply(text, edits))
}
