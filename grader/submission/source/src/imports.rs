//! Flattens `use` declarations into single imports.

/// One imported name, or one glob import.
#[derive(Debug, Clone)]
pub struct Import {
    /// The path of the imported item. For a glob, this is the module's path.
    pub path: Vec<syn::Ident>,
    /// The name under which the item is imported, or `None` for a glob.
    pub name: Option<syn::Ident>,
}

impl Import {
    /// Returns the name under which the item is imported, or `*` for a glob.
    pub fn label(&self) -> String {
        self.name
            .as_ref()
            .map_or_else(|| "*".to_owned(), ToString::to_string)
    }

    /// Returns the segments of the path as strings.
    pub fn segments(&self) -> Vec<String> {
        self.path.iter().map(ToString::to_string).collect()
    }
}

/// Lists every import in a `use` tree, in source order.
pub fn imports(tree: &syn::UseTree) -> Vec<Import> {
    let mut found = Vec::new();
    collect(tree, &[], &mut found);
    found
}

fn collect(tree: &syn::UseTree, prefix: &[syn::Ident], found: &mut Vec<Import>) {
    let path_to = |ident: &syn::Ident| {
        let mut path = prefix.to_vec();
        // A trailing `self`, as in `a::{self}`, refers to the path before it.
        if ident != "self" || prefix.is_empty() {
            path.push(ident.clone());
        }
        path
    };
    match tree {
        syn::UseTree::Path(part) => collect(&part.tree, &path_to(&part.ident), found),
        syn::UseTree::Group(group) => {
            for tree in &group.items {
                collect(tree, prefix, found);
            }
        }
        syn::UseTree::Name(last) => {
            let path = path_to(&last.ident);
            let name = path.last().cloned();
            found.push(Import { path, name });
        }
        syn::UseTree::Rename(last) => found.push(Import {
            path: path_to(&last.ident),
            name: Some(last.rename.clone()),
        }),
        syn::UseTree::Glob(_) => found.push(Import {
            path: prefix.to_vec(),
            name: None,
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::imports;

    #[test]
    fn every_form_of_use_says_where_a_name_comes_from_and_what_it_is_called() {
        let item: syn::ItemUse =
            syn::parse_str("use a::{self, b::c, d as e, f::*, g::{self as h}};").unwrap();
        let found: Vec<String> = imports(&item.tree)
            .iter()
            .map(|import| format!("{} = {}", import.label(), import.segments().join("::")))
            .collect();
        assert_eq!(
            found,
            ["a = a", "c = a::b::c", "e = a::d", "* = a::f", "h = a::g"]
        );
    }
}
