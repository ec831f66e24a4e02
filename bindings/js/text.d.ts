// SPDX-License-Identifier: BSL-1.0
// The types for texts that `hearsay` and `hearsay/replica` have in common. This file is no module that you can import.

/** One change of a text. All positions are those of JavaScript strings. */
export type Step = [at: number, removed: number, inserted: string];
/** Characters with a mark. Marks with one name do not overlap. */
export interface Mark {
  /** The position of the first character. */
  from: number;
  /** The position after the last character. */
  to: number;
  /** The name, such as "bold". */
  name: string;
  /** The value, such as the address of a link. */
  value: string;
  /** Whether text that is typed at the end of the mark gets the mark, too. */
  grows: boolean;
}
/** A person at another page, and their selection. */
export interface Person {
  /** Identifies the page of this person. */
  key: string;
  /** The name to show at the cursor. */
  name: string;
  /** Where the selection begins. */
  from: number;
  /** Where the selection ends. */
  to: number;
}

/** An EventTarget with these events. */
export interface Emits<Events> extends EventTarget {
  /** As in any EventTarget. The listener gets the type of its event. */
  addEventListener<Type extends keyof Events>(type: Type, listener: (event: Events[Type]) => void, options?: AddEventListenerOptions): void;
  addEventListener(type: string, listener: EventListenerOrEventListenerObject | null, options?: AddEventListenerOptions | boolean): void;
  /** Removes a listener, as in any EventTarget. */
  removeEventListener<Type extends keyof Events>(type: Type, listener: (event: Events[Type]) => void): void;
  removeEventListener(type: string, listener: EventListenerOrEventListenerObject | null, options?: EventListenerOptions | boolean): void;
}

/** A text that many people edit at once: that of a node, of a space, or within a document. */
export interface PlainText extends Emits<{
  /** The text has changed: by `own` steps of `edit` or `apply` on this page, or by other `steps`. `cursor` is the place of an undo. */
  change: CustomEvent<{ steps: Step[]; own: Step[]; cursor?: number }>;
  /** `others` may have changed. */
  people: Event;
  /** `marks` may have changed. */
  marks: Event;
}> {
  /** The current characters. */
  readonly value: string;
  /** The marks, by position. */
  readonly marks: Mark[];
  /** The people at other pages who have a selection in this text. */
  readonly others: Person[];

  /** Waits until the text has arrived. */
  ready(): Promise<void>;
  /** Replaces a part of the text. If the edit does not fit, a space throws, and a node has the event "refused". */
  edit(at: number, removed: number, inserted: string): void;
  /**
   * Makes several edits, one after the other, or refuses all. Words that one of them removes and another inserts keep their marks. With
   * `moves`, that also holds between two calls, as for cut and paste.
   */
  apply(steps: Step[], options?: { moves?: boolean }): void;
  /** Undoes the last step of this page. */
  undo(): void;
  /** Repeats the step that `undo` has taken back last. */
  redo(): void;
  /** Shows others the selection at this page. */
  select(from: number, to: number): void;
  /** Keeps back the changes of others, for example during a composition. */
  hold(held: boolean): void;
  /** Ends what one call of `text` has begun. After the last one, the page stops following the text. Its changes are still sent. */
  close(): void;
  /** For bindings: keeps the text open, whoever closes it. Returns a function that ends this, and takes the cursor of this page away. */
  bind(): () => void;
}

/** A text that can have marks. */
export interface EditedText extends PlainText {
  /** Gives characters a mark. The program has to share the text as a `hearsay::common::text`. One that `joins` the last step is undone with it. */
  mark(from: number, to: number, name: string, options?: { value?: string; grows?: boolean; joins?: boolean }): void;
  /** Removes the mark with this name from a range. */
  unmark(from: number, to: number, name: string, options?: { joins?: boolean }): void;
}

/**
 * The text of a node. The page keeps each edit and mark until the node has it. A page may open, bind, unbind
 * and close it in any order.
 */
export interface Text extends EditedText {
  /** How many characters the text can have. */
  readonly most: number;
  /** How many more characters fit into the text. */
  readonly room: number;
  /** Whether edits are on their way to the node. */
  readonly sending: boolean;
  /** Shows others the selection at this page. */
  select(from: number, to: number): Promise<void>;
  /** Like `close`, but ends what all calls of `text` have begun. */
  leave(): void;
}
