//! Checks that the library offers exactly the items that were released. It reads the source, so it also covers `web`,
//! which only compiles for the browser.

use std::collections::{BTreeMap, BTreeSet};

use syn::{Attribute, Fields, ImplItem, Item, TraitItem, Type, UseTree, Visibility};

use crate::lexer::tokenize;
use crate::{Files, assert_no_violations, fake_files, rust_files, source_path};

/// Each line has a module or a type, and then its public items.
const RELEASED: &str = include_str!("../released/public-items.txt");

/// The names in each module, by its path, and the members of each type, by its name.
type PublicItems = BTreeSet<(String, String)>;
/// A crate, and the name of a type in it.
type TypeName = (String, String);

#[derive(Clone, Copy, PartialEq, Eq, Default)]
enum Scope {
    /// What the documentation shows.
    #[default]
    Offered,
    /// Also what is `#[doc(hidden)]`, as old names are.
    Reachable,
}

impl Scope {
    fn includes(self, visibility: &Visibility, attributes: &[Attribute]) -> bool {
        matches!(visibility, Visibility::Public(_)) && (self == Self::Reachable || !is_hidden(attributes))
    }
}

#[test]
fn the_library_has_exactly_the_released_public_items() {
    let released = released_items();
    let [offered, reachable] = public_items(&rust_files());
    let added = offered.difference(&released).map(|(owner, name)| {
        format!("{owner}::{name} is new: make it pub(crate), or #[doc(hidden)] if another crate needs it")
    });
    let removed = released
        .difference(&reachable)
        .map(|(owner, name)| format!("{owner}::{name} was released: keep it in `compat`"));
    assert_no_violations(added.chain(removed));
}

#[test]
fn items_are_offered_unless_they_are_hidden_or_in_an_inner_crate() {
    let files = fake_files(&[
        ("src/lib.rs", "pub use ringside_draw as draw;"),
        (
            "crates/draw/src/lib.rs",
            "mod b; #[doc(hidden)] pub mod c; pub use b::{B as C}; pub fn f() {} pub(crate) fn g() {}
             #[doc(hidden)] pub fn h() {} pub enum E { #[doc(hidden)] V { x: u8 } }",
        ),
        ("crates/draw/src/b.rs", "pub struct B { pub x: u8, y: u8, #[doc(hidden)] pub z: u8 }"),
        ("crates/draw/src/c.rs", "pub struct New(pub u8); impl New { pub fn n() {} }"),
        ("crates/draw/src/compat.rs", "renamed_methods! { impl B { const fn old(&self) = new; } }"),
        ("crates/change/src/lib.rs", "pub struct Inner(pub u8);"),
    ]);
    let [items, _] = public_items(&files);
    let items: Vec<_> = items.iter().map(|(owner, name)| format!("{owner}::{name}")).collect();
    let members = ["B::old", "B::x", "E::V", "E::V.x"];
    let names = ["crate::draw", "crate::draw::C", "crate::draw::E", "crate::draw::f"];
    assert_eq!(items, [members, names].concat());
}

fn released_items() -> PublicItems {
    RELEASED
        .lines()
        .map(|line| line.split_once(": ").unwrap())
        .flat_map(|(owner, names)| names.split(' ').map(|name| (owner.to_owned(), name.to_owned())))
        .collect()
}

/// Those that are offered, and those that are reachable. Parsing is slow, so both come from one pass.
fn public_items(files: &Files) -> [PublicItems; 2] {
    let mut collectors =
        [Scope::Offered, Scope::Reachable].map(|scope| Collector { scope, ..Collector::default() });
    for (path, text) in files {
        let Some((package, path)) = source_path(path) else { continue };
        let Some(module) = released_module(package, path) else { continue };
        let items = syn::parse_file(text).unwrap().items;
        for collector in &mut collectors {
            package.clone_into(&mut collector.package);
            collector.add_module(&module, &items);
        }
    }
    collectors.map(Collector::finish)
}

/// The path that a file has in the crate `ringside`, if that re-exports it.
fn released_module(package: &str, path: &str) -> Option<String> {
    let folder = match package {
        "ringside" if path.starts_with("bin/") || path == "main.rs" => return None,
        "ringside" | "engine" => "crate".to_owned(),
        _ if path.starts_with("compat") => "crate".to_owned(),
        "config" | "finding" => format!("crate/doctor/{package}"),
        "cluster" | "doctor" | "draw" | "drill" | "figure" | "plan" | "simulator" | "whatif" => {
            format!("crate/{package}")
        }
        "browser" if path.starts_with("figure/") || path == "stopped.rs" => "crate/web".to_owned(),
        _ => return None,
    };
    let module = format!("{folder}/{path}").replace("/mod.rs", "").replace("/lib.rs", "").replace(".rs", "");
    Some(module.replace('/', "::"))
}

/// Everything that is declared `pub`, whether it can be reached or not.
#[derive(Default)]
struct Collector {
    scope: Scope,
    /// The crate that is being read.
    package: String,
    names_by_module: BTreeMap<String, BTreeSet<String>>,
    /// The original names of what each module declares or re-exports.
    originals_by_module: BTreeMap<String, BTreeSet<TypeName>>,
    hidden_modules: Vec<String>,
    hidden_types: BTreeSet<TypeName>,
    members: BTreeMap<TypeName, BTreeSet<String>>,
}

impl Collector {
    fn add_module(&mut self, module: &str, items: &[Item]) {
        for item in items {
            let (visibility, attributes, name) = match item {
                Item::Const(item) => (&item.vis, &item.attrs, &item.ident),
                Item::Enum(item) => (&item.vis, &item.attrs, &item.ident),
                Item::Fn(item) => (&item.vis, &item.attrs, &item.sig.ident),
                Item::Mod(item) => (&item.vis, &item.attrs, &item.ident),
                Item::Static(item) => (&item.vis, &item.attrs, &item.ident),
                Item::Struct(item) => (&item.vis, &item.attrs, &item.ident),
                Item::Trait(item) => (&item.vis, &item.attrs, &item.ident),
                Item::Type(item) => (&item.vis, &item.attrs, &item.ident),
                Item::Use(item) if self.scope.includes(&item.vis, &item.attrs) => {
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
            if self.scope.includes(visibility, attributes) {
                self.add_name(module, &name, &name);
                self.add_members(&name, members_of(item, self.scope));
            } else if self.scope == Scope::Offered && is_hidden(attributes) {
                self.hidden_modules.push(format!("{module}::{name}::"));
                self.hidden_types.insert((self.package.clone(), name.clone()));
            }
            if let Item::Mod(syn::ItemMod { content: Some((_, items)), .. }) = item {
                self.add_module(&format!("{module}::{name}"), items);
            }
        }
    }

    fn add_name(&mut self, module: &str, name: &str, original: &str) {
        let original = (self.package.clone(), original.to_owned());
        self.names_by_module.entry(module.to_owned()).or_default().insert(name.to_owned());
        self.originals_by_module.entry(module.to_owned()).or_default().insert(original);
    }

    fn add_members(&mut self, owner: &str, names: impl IntoIterator<Item = String>) {
        self.members.entry((self.package.clone(), owner.to_owned())).or_default().extend(names);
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
                ImplItem::Fn(item) if self.scope.includes(&item.vis, &item.attrs) => &item.sig.ident,
                ImplItem::Const(item) if self.scope.includes(&item.vis, &item.attrs) => &item.ident,
                _ => continue,
            };
            self.add_members(&owner, [name.to_string()]);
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
                    self.add_members(block[1].text, [name.text.to_owned()]);
                }
            }
        }
    }

    /// Keeps the names in modules that can be reached, and the members of all types but the hidden ones.
    fn finish(mut self) -> PublicItems {
        // Each module with the path by which users reach it, which differs for those in `compat`.
        let roots = [("", ""), ("::compat::diagnose", "::diagnose"), ("::compat::lab", "::lab")];
        let mut reachable =
            roots.map(|(module, path)| (format!("crate{module}"), format!("crate{path}"))).to_vec();
        let (mut items, mut exported) = (PublicItems::new(), BTreeSet::new());
        while let Some((module, path)) = reachable.pop() {
            for name in self.names_by_module.get(&module).into_iter().flatten() {
                // The items of that crate are already listed under this module.
                if *name == format!("{}::*", module.replace("crate::", "ringside_")) {
                    continue;
                }
                if let Some(source) = name.strip_suffix("::*").filter(|source| source.starts_with("in_")) {
                    reachable.push((format!("crate::compat::{source}"), path.clone()));
                } else {
                    items.insert((path.clone(), name.clone()));
                    // A function may have the name of a hidden module.
                    if !self.hidden_modules.contains(&format!("{module}::{name}::")) {
                        reachable.push((format!("{module}::{name}"), format!("{path}::{name}")));
                    }
                }
            }
            exported.extend(self.originals_by_module.get(&module).into_iter().flatten());
        }

        for (module, originals) in &self.originals_by_module {
            let module = format!("{module}::");
            if self.hidden_modules.iter().any(|hidden| module.starts_with(hidden)) {
                self.hidden_types.extend(originals.iter().cloned());
            }
        }
        let released = released_items();
        for (owner, members) in &self.members {
            let members: PublicItems = members.iter().map(|name| (owner.1.clone(), name.clone())).collect();
            // A released type that a method returns has no path of its own, so its module may be hidden.
            let mut released_members = released.iter().filter(|(name, _)| *name == owner.1).peekable();
            let was_released =
                released_members.peek().is_some() && released_members.all(|member| members.contains(member));
            if exported.contains(owner) || !self.hidden_types.contains(owner) || was_released {
                items.extend(members);
            }
        }
        items
    }
}

/// The public fields of a struct, the variants of an enum with their fields, or the methods of a trait. Hiding
/// a variant wouldn't keep it from breaking a `match`, so all of those count.
fn members_of(item: &Item, scope: Scope) -> Vec<String> {
    let field_names = |fields: &Fields, all: bool| -> Vec<String> {
        let fields =
            fields.iter().enumerate().filter(|(_, field)| all || scope.includes(&field.vis, &field.attrs));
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

fn is_hidden(attributes: &[Attribute]) -> bool {
    let mut lists = attributes.iter().filter_map(|attribute| attribute.meta.require_list().ok());
    lists.any(|list| list.path.is_ident("doc") && list.tokens.to_string() == "hidden")
}
