// Copyright (c) 2026, lvs.cluster authors
// SPDX-License-Identifier: GPL-3.0-or-later
// Fetches the page again and changes only what differs, so that focus, selection and scrolling stay.
// A page that is not current says so and loses its colours.
"use strict";
const INTERVAL_MS = 2000, TIMEOUT_MS = 6000, MAX_AGE_MS = 10000, TYPING_MS = 250;
const byId = (id) => document.getElementById(id);
const keyOf = (node) => node.id || node.dataset?.key || "";
let readAt = Date.now() - 1000 * document.body.dataset.age;
let title = document.title, trouble = "", paused = false, timer, latest = 0;

// entered: the lists whose beginning has been scrolled out of view.
function patch(old, fresh, entered) {
  if (old.isEqualNode(fresh)) return;
  if (old.nodeName !== fresh.nodeName) return old.replaceWith(fresh);
  if (old.nodeType === Node.TEXT_NODE) return void (old.data = fresh.data);
  for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const {name, value} of fresh.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  // A child with a key is matched by it, the others by their order. Otherwise a link that has the focus would come to
  // stand for another service when the services are sorted anew.
  const olds = new Map();
  for (const child of old.childNodes) olds.set(keyOf(child), [...(olds.get(keyOf(child)) ?? []), child]);
  const pairs = [...fresh.childNodes].map((child) => [olds.get(keyOf(child))?.shift(), child]);
  if (entered.has(old)) keepOrder(pairs, [...old.childNodes]);
  for (const child of [...olds.values()].flat()) child.remove();
  pairs.forEach(([kept, child], place) => {
    if ((kept ?? child) !== old.childNodes[place]) old.insertBefore(kept ?? child, old.childNodes[place] ?? null);
    if (kept) patch(kept, child, entered);
  });
}

// Faults come first, but not while somebody reads further down: the row that fails would leave the screen.
function keepOrder(pairs, olds) {
  const stays = ([kept]) => kept && keyOf(kept);
  const ordered = pairs.filter(stays).sort(([one], [other]) => olds.indexOf(one) - olds.indexOf(other));
  pairs.forEach((pair, place) => stays(pair) && (pairs[place] = ordered.shift()));
}

// Shows a new page, and scrolls so that the service or server at the top of the screen stays there.
function show(page) {
  const topOf = (each) => each.getBoundingClientRect().top, focused = document.activeElement;
  const entered = new Set([...document.querySelectorAll("#services, .servers tbody")].filter((each) => topOf(each) < 0));
  const places = [...document.querySelectorAll("section, article, tr[data-key], #events li")]
    .map((each) => [each, topOf(each)]).filter(([, top]) => scrollY > 0 && top >= 0);
  for (const part of ["h1", "#top", "#bottom", "#foot"]) patch(document.querySelector(part), page.querySelector(part), entered);
  const [anchor, top] = places.find(([each]) => each.isConnected) ?? [];
  if (anchor) scrollBy(0, topOf(anchor) - top);
  if (focused !== document.activeElement) focused?.focus({preventScroll: true});  // an element that moves loses it
}

function showClockTimes(page) {
  for (const each of page.querySelectorAll("time[data-at]")) {
    const at = new Date(1000 * each.dataset.at), isToday = at.toDateString() === new Date().toDateString();
    each.textContent = isToday ? at.toLocaleTimeString() : at.toLocaleString();
  }
}

function showAge() {
  const at = new Date(readAt).toLocaleTimeString();
  const reason = paused ? "Paused" : trouble || (Date.now() - readAt > MAX_AGE_MS ? "No news from the agent" : "");
  const text = reason && `${reason}. The present state is unknown; this page is from ${at}.`;
  if (byId("stale").textContent !== text) byId("stale").textContent = text;
  document.body.classList.toggle("stale", Boolean(reason));
  document.title = reason ? `? ${document.querySelector("h1").firstChild.data.trim()}: ${reason}` : title;
  byId("updated").textContent = `as of ${at}`;
}

async function refresh() {
  clearTimeout(timer);
  const number = ++latest, askedAt = Date.now();
  let page, failure = "The agent does not respond";
  try {
    const response = await fetch(location.href, {cache: "no-store", signal: AbortSignal.timeout(TIMEOUT_MS)});
    if (response.ok) page = new DOMParser().parseFromString(await response.text(), "text/html");
    else failure = `The agent responds with status ${response.status}`;
  } catch {
    // shown as the failure
  }
  if (number !== latest || paused) return;
  timer = setTimeout(refresh, INTERVAL_MS);
  trouble = page?.getElementById("verdict") ? "" : failure;
  if (!trouble) {
    // Behind a VIP another director may respond now, so the name is replaced too.
    showClockTimes(page);
    show(page);
    [title, readAt] = [page.title, askedAt - 1000 * page.body.dataset.age];
  }
  showAge();
}

function setPaused(value) {
  paused = value;
  document.body.classList.toggle("paused", paused);
  byId("pause").textContent = paused ? "Resume" : "Pause";
  showAge();
}

byId("pause").hidden = false;
byId("pause").addEventListener("click", () => {
  setPaused(!paused);
  if (!paused) refresh();
});
byId("filter")?.addEventListener("input", ({target}) => {
  history.replaceState(null, "", target.value ? `?q=${encodeURIComponent(target.value)}` : location.pathname);
  setPaused(false);
  clearTimeout(timer);
  timer = setTimeout(refresh, TYPING_MS);
});
// Back and Forward change the address, which has the filter, without loading the page.
for (const event of ["popstate", "pageshow"]) addEventListener(event, () => {
  const filter = byId("filter"), query = new URLSearchParams(location.search).get("q") ?? "";
  if (!filter || filter.value === query) return;
  filter.value = query;
  setPaused(false);
  refresh();
});
document.addEventListener("visibilitychange", () => {
  showAge();
  if (!document.hidden && !paused) refresh();
});
showClockTimes(document);
showAge();
setInterval(showAge, 500);
timer = setTimeout(refresh, INTERVAL_MS);
