//! Checks that the library has exactly the public items that were released. It reads the source, so it also
//! covers `web`, which only compiles for the browser.

use std::collections::{BTreeMap, BTreeSet};

use syn::{Fields, ImplItem, Item, TraitItem, Type, UseTree, Visibility};

use crate::lexer::tokenize;
use crate::{Files, assert_no_violations, fake_files, rust_files, source_path};

/// Each line has a module or a type, and then its public items.
const RELEASED: &str = include_str!("../released/public-items.txt");

/// The names in each module, by its path, and the members of each type, by its name.
type PublicItems = BTreeSet<(String, String)>;

#[test]
fn the_library_has_exactly_the_released_public_items() {
    let released: PublicItems = RELEASED
        .lines()
        .map(|line| line.split_once(": ").unwrap())
        .flat_map(|(owner, names)| names.split(' ').map(|name| (owner.to_owned(), name.to_owned())))
        .collect();
    let current = public_items(&rust_files());
    let added = current.difference(&released).map(|(owner, name)| {
        format!("{owner}::{name} is new: make it pub(crate), or export it through the `internal` module")
    });
    let removed = released
        .difference(&current)
        .map(|(owner, name)| format!("{owner}::{name} was released: keep it in `compat`"));
    assert_no_violations(added.chain(removed));
}

#[test]
fn items_count_if_they_can_be_reached_other_than_through_internal() {
    let items = public_items(&fake_files(&[
        ("src/lib.rs", "pub mod a; mod b; pub mod internal;"),
        (
            "src/a.rs",
            "pub use crate::b::{B as C}; pub fn f() {} pub(crate) fn g() {} pub enum E { V { x: u8 } }",
        ),
        ("src/b.rs", "pub struct B { pub x: u8, y: u8 } pub struct New(pub u8); impl New { pub fn n() {} }"),
        ("src/internal.rs", "pub use crate::b::New; pub fn h() {}"),
        ("src/compat/mod.rs", "renamed_methods! { impl B { const fn old(&self) = new; } }"),
    ]));
    let items: Vec<_> = items.iter().map(|(owner, name)| format!("{owner}::{name}")).collect();
    let expected =
        ["B::old", "B::x", "E::V", "E::V.x", "crate::a", "crate::a::C", "crate::a::E", "crate::a::f"];
    assert_eq!(items, expected);
}

fn public_items(files: &Files) -> PublicItems {
    let mut collector = Collector::default();
    for (path, text) in files {
        let Some(path) = source_path(path) else { continue };
        if !path.starts_with("bin/") && path != "main.rs" {
            let module =
                format!("crate/{path}").replace("/mod.rs", "").replace("/lib.rs", "").replace(".rs", "");
            collector.add_module(&module.replace('/', "::"), &syn::parse_file(text).unwrap().items);
        }
    }
    collector.finish()
}

/// Everything that is declared `pub`, whether it can be reached or not.
#[derive(Default)]
struct Collector {
    names_by_module: BTreeMap<String, BTreeSet<String>>,
    /// The original names of what each module declares or re-exports.
    originals_by_module: BTreeMap<String, BTreeSet<String>>,
    members: PublicItems,
}

impl Collector {
    fn add_module(&mut self, module: &str, items: &[Item]) {
        for item in items {
            let (visibility, name) = match item {
                Item::Const(item) => (&item.vis, &item.ident),
                Item::Enum(item) => (&item.vis, &item.ident),
                Item::Fn(item) => (&item.vis, &item.sig.ident),
                Item::Mod(item) => (&item.vis, &item.ident),
                Item::Static(item) => (&item.vis, &item.ident),
                Item::Struct(item) => (&item.vis, &item.ident),
                Item::Trait(item) => (&item.vis, &item.ident),
                Item::Type(item) => (&item.vis, &item.ident),
                Item::Use(item) if is_public(&item.vis) => {
                    self.add_reexports(module, "", &item.tree);
                    continue;
                }
                Item::Impl(item) => {
                    self.add_impl(item);
                    continue;
                }
                Item::Macro(item) => {
                    self.add_macro(module, item);
                    continue;
                }
                _ => continue,
            };
            let name = name.to_string();
            if is_public(visibility) {
                self.add_name(module, &name, &name);
                self.members.extend(members_of(item).into_iter().map(|member| (name.clone(), member)));
            }
            if let Item::Mod(syn::ItemMod { content: Some((_, items)), .. }) = item {
                self.add_module(&format!("{module}::{name}"), items);
            }
        }
    }

    fn add_name(&mut self, module: &str, name: &str, original: &str) {
        self.names_by_module.entry(module.to_owned()).or_default().insert(name.to_owned());
        self.originals_by_module.entry(module.to_owned()).or_default().insert(original.to_owned());
    }

    fn add_reexports(&mut self, module: &str, parent: &str, tree: &UseTree) {
        match tree {
            UseTree::Path(path) => self.add_reexports(module, &path.ident.to_string(), &path.tree),
            UseTree::Group(group) => {
                group.items.iter().for_each(|tree| self.add_reexports(module, parent, tree))
            }
            UseTree::Name(name) => self.add_name(module, &name.ident.to_string(), &name.ident.to_string()),
            UseTree::Rename(name) => self.add_name(module, &name.rename.to_string(), &name.ident.to_string()),
            UseTree::Glob(_) => self.add_name(module, &format!("{parent}::*"), parent),
        }
    }

    fn add_impl(&mut self, block: &syn::ItemImpl) {
        let Type::Path(path) = &*block.self_ty else { return };
        let owner = path.path.segments.last().unwrap().ident.to_string();
        for item in &block.items {
            let name = match item {
                ImplItem::Fn(item) if is_public(&item.vis) => &item.sig.ident,
                ImplItem::Const(item) if is_public(&item.vis) => &item.ident,
                _ => continue,
            };
            self.members.insert((owner.clone(), name.to_string()));
        }
    }

    /// Adds what the macros of `compat` declare.
    fn add_macro(&mut self, module: &str, item: &syn::ItemMacro) {
        let source = item.mac.tokens.to_string();
        if item.mac.path.is_ident("renamed_types") {
            let names = source.split(';').filter_map(|alias| Some(tokenize(alias).first()?.text));
            // An alias has no members of its own.
            self.names_by_module.entry(module.to_owned()).or_default().extend(names.map(str::to_owned));
        } else if item.mac.path.is_ident("renamed_methods") {
            for block in source.split('}').map(tokenize) {
                for [_, name] in block.array_windows().filter(|[keyword, _]| keyword.text == "fn") {
                    self.members.insert((block[1].text.to_owned(), name.text.to_owned()));
                }
            }
        }
    }

    /// Keeps the names in modules that can be reached, and the members of all types but the internal ones.
    fn finish(mut self) -> PublicItems {
        let is_internal = |module: &str| module.split("::").nth(1) == Some("internal");
        // Each module with the path by which users reach it, which differs for those in `compat`.
        let roots = [("", ""), ("::compat::diagnose", "::diagnose"), ("::compat::lab", "::lab")];
        let mut reachable =
            roots.map(|(module, path)| (format!("crate{module}"), format!("crate{path}"))).to_vec();
        let (mut items, mut exported) = (PublicItems::new(), BTreeSet::new());
        while let Some((module, path)) = reachable.pop() {
            for name in self.names_by_module.get(&module).into_iter().flatten() {
                let child = format!("{module}::{name}");
                if let Some(source) = name.strip_suffix("::*").filter(|source| source.starts_with("in_")) {
                    reachable.push((format!("crate::compat::{source}"), path.clone()));
                } else if !is_internal(&child) {
                    items.insert((path.clone(), name.clone()));
                    reachable.push((child, format!("{path}::{name}")));
                }
            }
            exported.extend(self.originals_by_module.get(&module).into_iter().flatten());
        }
        let internal = self.originals_by_module.iter().filter(|(module, _)| is_internal(module));
        let internal: BTreeSet<_> = internal.flat_map(|(_, names)| names).collect();
        // A released type that a method returns has no path of its own, until `internal` gives it one.
        let was_released = |owner: &str| RELEASED.contains(&format!("\n{owner}: "));
        self.members.retain(|(owner, _)| {
            exported.contains(owner) || !internal.contains(owner) || was_released(owner)
        });
        items.into_iter().chain(self.members).collect()
    }
}

/// The public fields of a struct, the variants of an enum with their fields, or the methods of a trait.
fn members_of(item: &Item) -> Vec<String> {
    let field_names = |fields: &Fields, all: bool| -> Vec<String> {
        let fields = fields.iter().enumerate().filter(|(_, field)| all || is_public(&field.vis));
        fields
            .map(|(index, field)| field.ident.as_ref().map_or(index.to_string(), ToString::to_string))
            .collect()
    };
    match item {
        Item::Struct(item) => field_names(&item.fields, false),
        Item::Enum(item) => {
            let with_fields = |variant: &syn::Variant| {
                let name = variant.ident.to_string();
                let fields =
                    field_names(&variant.fields, true).into_iter().map(|field| format!("{name}.{field}"));
                fields.chain([name.clone()]).collect::<Vec<_>>()
            };
            item.variants.iter().flat_map(with_fields).collect()
        }
        Item::Trait(item) => {
            let name = |item: &TraitItem| match item {
                TraitItem::Fn(item) => Some(item.sig.ident.to_string()),
                TraitItem::Const(item) => Some(item.ident.to_string()),
                TraitItem::Type(item) => Some(item.ident.to_string()),
                _ => None,
            };
            item.items.iter().filter_map(name).collect()
        }
        _ => Vec::new(),
    }
}

fn is_public(visibility: &Visibility) -> bool {
    matches!(visibility, Visibility::Public(_))
}
