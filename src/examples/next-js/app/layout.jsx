// SPDX-License-Identifier: Apache-2.0
import "./style.css";

export const metadata = { title: "Help desk" };

export default function Layout({ children }) {
  return <html lang="en"><body><main><h1>Help desk</h1>{children}</main></body></html>;
}
