import { ancestorsOf, parentOf, read } from './api.js';

const PAUSE_MILLIS = 200;

/** Keeps the parents in the tree of a key namespace up to date. They need not be keys, so they come and go without events. */
export class ImpliedParents {
  /**
   * @param {string} namespace
   * @param {{ children: Map<string, string[]>, elements: Map<string, { version?: string }>, put: (element: object) => void,
   *   remove: (path: string) => void, mark: (path: string, isFolder: boolean) => void, isFolder: (path: string) => boolean }} tree
   * @param {() => void} changed
   */
  constructor(namespace, tree, changed) {
    this.namespace = namespace;
    this.tree = tree;
    this.changed = changed;
    this.doubted = new Map();
    this.isChecking = false;
  }

  /** @param {string} path */
  added(path) {
    for (const above of ancestorsOf(path).slice(1)) {
      this.doubted.delete(above);
      if (this.tree.children.has(parentOf(above))) this.tree.put({ path: above, isFolder: true });
    }
  }

  /** @param {string} path */
  deleted(path) {
    if (this.tree.isFolder(path)) this.tree.put({ path, value: undefined, version: undefined });
    else this.tree.remove(path);
    for (const each of [path, ...ancestorsOf(path).slice(1).reverse()]) {
      if (this.tree.elements.has(each)) this.doubted.set(each, {}); // a new object, so that an earlier answer does not count
    }
    if (!this.isChecking) this.check();
  }

  /** Asks which of the doubted rows still have keys below them. The pause keeps a flood of deletes from becoming a flood of reads. */
  async check() {
    this.isChecking = true;
    while (this.doubted.size > 0) {
      await new Promise((resolve) => { setTimeout(resolve, PAUSE_MILLIS); });
      for (const [path, doubt] of [...this.doubted]) {
        const answer = await read('list', { namespace: this.namespace, path, limit: 1 }).catch(() => null);
        if (this.doubted.get(path) !== doubt) continue;
        this.doubted.delete(path);
        if (!answer || answer.page.elements?.length > 0) continue;
        if (this.tree.elements.get(path)?.version) this.tree.mark(path, false);
        else this.tree.remove(path);
        this.changed();
      }
    }
    this.isChecking = false;
  }
}
