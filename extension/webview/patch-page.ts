/** Updates a page in place. An element whose HTML is unchanged stays, with its focus, its selection and its text. */

/** These stay even if their content changes. An author's text can't contain either. */
const CONTAINERS = 'main.entry, section.conversation';

/** The HTML that each element came from. Scripts and the reader change the element itself. */
const keys = new WeakMap<Element, string>();

const listChildren = (parent: Element): Element[] => [...parent.children].filter(({ tagName }) => tagName !== 'SCRIPT');

/** Call this for the first page, before anything changes it. */
export function recordPage(parent: Element): void {
  for (const child of listChildren(parent)) {
    const isContainer = child.matches(CONTAINERS);
    keys.set(child, isContainer ? child.className : child.outerHTML);
    if (isContainer) recordPage(child);
  }
}

function patch(parent: Element, newParent: Element): void {
  const unused = listChildren(parent);
  const children = listChildren(newParent).map((newChild) => {
    const index = unused.findIndex((child) => keys.get(child) === keys.get(newChild));
    const [child] = index === -1 ? [] : unused.splice(index, 1);
    if (child?.matches(CONTAINERS) === true) patch(child, newChild);
    return child ?? newChild;
  });
  for (const child of unused) child.remove();

  // An element that is in place must not be inserted again, because it would lose the focus.
  let next = parent.firstElementChild;
  for (const child of children) {
    if (child === next) next = child.nextElementSibling;
    else parent.insertBefore(child, next);
  }
}

export function patchPage(html: string): void {
  const newBody = Object.assign(document.createElement('div'), { innerHTML: html });
  recordPage(newBody);
  patch(document.body, newBody);
}
