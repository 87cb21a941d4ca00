//! An error's steps on its own page, and the same ones in My cluster.

use ringside_doctor::runbook::Runbook;
use serde_json::json;

use crate::doctor::reader::ClusterPage;
use crate::page::{Page, Screen};
use crate::server::Site;

const ERROR_PAGE: &str = "errors/too-many-unhealthy-instances-in-the-ring.html";
const SHOWN: &str = ".platform-steps:not([hidden])";

#[test]
fn my_cluster_gives_each_error_the_steps_of_its_page() {
    let site = Site::start();
    let page = ClusterPage::open_empty(&site);
    let read_page = "const html = await (await fetch(arguments[0])).text();
        const steps = new DOMParser().parseFromString(html, 'text/html').querySelector('.platform-steps');
        return [...steps.querySelectorAll(arguments[1])].map(it => it.textContent)";
    let parts = ".step-cards h3, .step-warning, .step-folds summary > :first-child";

    for Runbook { name, line, .. } in Runbook::all() {
        let folder = if *name == "failed-to-fast-join" { "learn" } else { "errors" };
        let script = format!("return (async () => {{ {read_page} }})()");
        let expected = page.eval(&script, &[json!(format!("{folder}/{name}.html")), json!(parts)]);

        page.reload();
        page.paste(line);
        let read = "return [...document.querySelectorAll(arguments[0])].map(it => it.textContent)";
        page.wait_until(name, |page| page.eval(read, &[json!(parts)]) == expected);
    }
}

#[test]
fn an_output_that_is_pasted_on_an_error_page_opens_my_cluster_with_the_edited_names() {
    let site = Site::start();
    let page = Page::open_at(&site.address, ERROR_PAGE, Screen::DESKTOP);
    page.click("[data-runtime=Docker]");
    page.wait_for_text(&format!("{SHOWN} pre"), "docker run");
    page.click("[data-runtime=Kubernetes]");

    let rename = "const box = document.querySelector('[data-name=NAMESPACE]');
        box.textContent = 'logs;'; box.dispatchEvent(new Event('input'))";
    page.eval(rename, &[]);
    page.wait_for_text(&format!("{SHOWN} #fix pre"), "kubectl -n logs describe pod INGESTER");

    let keep_tab = "const open = window.open; window.open = address => (window.tab = open(address));
        const field = document.querySelector('textarea.step-output');
        field.value = arguments[0]; field.dispatchEvent(new Event('input'))";
    page.eval(keep_tab, &[json!(include_str!("../../../public/samples/one-unhealthy.json"))]);
    page.click(".step-open:not([hidden])");

    let read = "return window.tab.document.querySelector('#verdict-first')?.textContent ?? ''";
    page.wait_until("the steps in My cluster", |page| {
        page.eval(read, &[]).as_str().unwrap().contains("kubectl -n logs describe pod loki-3")
    });

    // The same tab gets the next output.
    let pods = "NAME READY STATUS RESTARTS AGE\nloki-1 1/1 Running 0 5h\nloki-3 0/1 CrashLoopBackOff 4 5h\n";
    page.eval(keep_tab, &[json!(pods)]);
    page.click(".step-open:not([hidden])");
    page.wait_until("both are ticked", |page| {
        page.eval("return window.tab.document.querySelectorAll('.step-cards > .done').length", &[]) == 2
    });
    let stored = "return [...new Set([sessionStorage, window.tab.sessionStorage].flatMap(Object.values))]";
    assert_eq!(page.eval(stored, &[]), json!(["logs"]), "only the namespace is stored, and no output");
    page.assert_console_is_clean();
}
