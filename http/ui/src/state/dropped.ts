import { navigate } from "./route";

/** A file that was dropped on the calendar, on its way to the screen that sends it. */
const waiting: File[] = [];

export const takeDroppedFile = () => waiting.pop();

/** Event handlers that open the given screen with the file dropped on an element. */
export function dropTarget(screen: string) {
  return {
    onDragOver: (event: DragEvent) => event.preventDefault(),
    onDrop(event: DragEvent) {
      event.preventDefault();
      const file = event.dataTransfer?.files[0];
      if (!file) return;
      waiting[0] = file;
      navigate(screen);
    },
  };
}
