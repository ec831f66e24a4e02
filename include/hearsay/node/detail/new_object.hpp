// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <memory>
#include <string>

#include <hearsay/node/detail/core.hpp>

namespace hearsay {

class g_counter;
class pn_counter;
class text;
template <class T>
class or_set;
template <class T>
class lww_register;
template <class K, class V>
class lww_map;

namespace detail {

/// Creates an object without content. Only this function needs the code with which the engine encodes,
/// decodes and merges a type.
template <class T>
std::shared_ptr<gossip::object> new_object(const std::string& name, const wire::limits& most) {
  return std::make_shared<node_object<T>>(name, most);
}

// The library has that code for the types that most programs share, so that they need not compile it.
#define HEARSAY_NEW_OBJECT(...) \
  template std::shared_ptr<gossip::object> new_object<__VA_ARGS__>(const std::string&, const wire::limits&)
// A program of another compiler compiles it itself, because the inline functions of both do not mix.
#if defined(__clang__) ? defined(HEARSAY_COMPILED_BY_Clang) : defined(HEARSAY_COMPILED_BY_GNU)
extern HEARSAY_NEW_OBJECT(g_counter);
extern HEARSAY_NEW_OBJECT(pn_counter);
extern HEARSAY_NEW_OBJECT(text);
extern HEARSAY_NEW_OBJECT(or_set<std::string>);
extern HEARSAY_NEW_OBJECT(lww_register<std::string>);
extern HEARSAY_NEW_OBJECT(lww_map<std::string, std::string>);
#endif

}  // namespace detail
}  // namespace hearsay
